package io.defradb.replication.protocol.headexchange;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Fetches from a peer, and merges, the documents that set reconciliation found to be missing or
 * outdated on this node. Each is fetched from its given heads (newest commits). Must not block.
 */
@FunctionalInterface
public interface DocumentFetcher {
  /** Returns the result for each document. Never fails. */
  CompletionStage<List<FetchedDocument>> fetch(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents);
}
