package io.defradb.replication.gate;

import io.defradb.document.DocId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes what this node's replicator pushes to one peer, as one transaction sees it. */
public interface PushedDocuments {
  /** Returns whether the peer may read what is pushed to it, whatever its identity. */
  boolean isTrusted();

  /**
   * Returns whether a document is pushed, or the whole collection if {@code docId} is null. Of a
   * filtered collection these are the documents that the peer has already.
   */
  boolean contains(String collectionId, @Nullable DocId docId);

  /** Returns whether the changes of a document are still pushed. */
  boolean isUpdating(String collectionId, DocId docId);

  /** Returns the filter with which a collection is pushed, as JSON. */
  String filter(String collectionId);

  /**
   * Returns a string that changes with the documents of a collection that the peer is trusted with;
   * empty if there are none.
   */
  Optional<String> describeTrust(String collectionId);
}
