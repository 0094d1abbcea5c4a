package io.defradb.replication.docsync;

import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Supplies the CIDs of documents' heads (newest commits) for the response to a peer's document sync
 * request. Must not block.
 */
@FunctionalInterface
public interface HeadSource {
  /** Returns the heads, without documents that are missing or that the peer may not read. */
  CompletionStage<Map<DocId, List<Cid>>> read(PeerId peer, List<DocId> docIds);
}
