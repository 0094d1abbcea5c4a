package io.defradb.replication.gate.reader;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import org.jspecify.annotations.Nullable;

/**
 * A commit that a node has sent to a peer, as that peer reports it.
 *
 * @param collection name of the collection
 * @param docId {@code null} for a commit of the collection's own chain
 */
public record SentCommit(String collectionId, String collection, @Nullable DocId docId, Cid cid) {
  /** Returns the DocID as text, empty for the collection's own chain. */
  public String document() {
    return docId == null ? "" : docId.text();
  }
}
