package io.defradb.db;

import io.defradb.db.log.Origin;

/**
 * The entry point of the storage engine, through whose transactions all documents, schemas and
 * commits are read and written. Thread-safe; a {@link Transaction} is for one thread at a time.
 */
public interface Database extends AutoCloseable {
  /**
   * Opens a transaction on the current state. Close it; closing discards an uncommitted one.
   *
   * @throws io.defradb.error.DefraException BUSY if too many are open
   */
  Transaction begin(boolean isReadOnly);

  /** Opens a write transaction. The log records {@code origin} as the source of its commits. */
  Transaction begin(Origin origin);

  @Override
  void close();
}
