package io.defradb.replication.gate.check;

import io.defradb.document.DocId;

/** Tells whether replication is about to bring a peer the changes of a collection's documents. */
@FunctionalInterface
public interface Transit {

  /** The progress of one document. */
  enum Stage {
    /** Nothing is left to transfer. */
    DONE,
    UNDERWAY,
    /** The peer has rejected the changes, or their transfer keeps failing. */
    STUCK
  }

  /** Returns the progress of a document whose last log entry is {@code seq}. */
  Stage of(DocId docId, long seq);
}
