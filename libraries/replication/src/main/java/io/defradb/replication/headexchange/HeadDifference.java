package io.defradb.replication.headexchange;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.List;

/**
 * A document whose heads (newest commits) differ between this node and a peer, with the head CIDs
 * of both sides.
 *
 * @param docId see {@link io.defradb.replication.digest.ChainHeads#docId()}
 * @param here heads on this node; empty if it lacks the document
 * @param there heads on the peer; empty if it lacks the document
 */
public record HeadDifference(DocId docId, List<Cid> here, List<Cid> there) {
  public HeadDifference {
    here = List.copyOf(here);
    there = List.copyOf(there);
  }
}
