package io.defradb.db.local;

/**
 * Says how a kind of record differs from the default. By default a record outlives a drop of its
 * collection, names no document, and has after a restore the state of the backup.
 */
public enum Lifetime {
  /** A drop deletes the records of the collection. Their keys begin with its short ID. */
  ENDS_WITH_COLLECTION,
  /** An erasure deletes what the records have of the document. */
  ENDS_WITH_DOCUMENT,
  /** After an erasure, the records can still have the document's DocID, but none of its values. */
  KEEPS_DOC_ID,
  /** A restore also applies the revocations, removals and erasures that newer backups know. */
  RESTRICTED_BY_RESTORE,
  /** A restore changes the records to say that it has happened. */
  WRITTEN_BY_RESTORE,
  /** The records are a cache, which a repair discards. */
  DERIVED
}
