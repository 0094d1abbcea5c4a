package io.defradb.replication.used;

import io.defradb.document.DocId;

/** A read or a write of a document by a user of this node. */
record Use(String collectionId, DocId docId, Kind kind) {
  enum Kind {
    /** The document may be outdated. */
    ACCESS,
    /** The document is new, so peers are unlikely to have changes yet. */
    CREATE,
    /** The document is one of so many in a transaction that it displaces no other. */
    BULK
  }
}
