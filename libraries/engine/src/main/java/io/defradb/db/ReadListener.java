package io.defradb.db;

import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Map;

/**
 * Is told which documents users have read. It is called on the threads of their requests, so it
 * must return at once. Thread-safe.
 */
public interface ReadListener {
  /** Number of documents beyond which a transaction counts as a scan. */
  int DOCUMENTS_MAX = 100;

  /** Returns whether any reads are of interest now. */
  boolean isListening();

  /** Returns whether the reads of a collection are of interest. */
  boolean listensTo(CollectionVersion collection);

  /**
   * Receives the documents that one transaction has returned, or has requested by ID in vain.
   *
   * @param collectionIds the ID of each document's collection, in the order of the reads
   * @param isScan whether these are only the first documents
   */
  void read(Map<DocId, String> collectionIds, boolean isScan);
}
