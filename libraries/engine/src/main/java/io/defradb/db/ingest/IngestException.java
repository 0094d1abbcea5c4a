package io.defradb.db.ingest;

import io.defradb.error.DefraException;

/**
 * Thrown when one operation in a batch of records ingested from an external source cannot be
 * applied; nothing of the batch was applied. The error code is that of the operation.
 */
public final class IngestException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final int operation;
  private final long offset;

  IngestException(int operation, long offset, DefraException cause) {
    super(cause.code(), cause.text(), cause.context(), cause.getCause());
    this.operation = operation;
    this.offset = offset;
  }

  /** Returns the index of the operation, from 0. */
  public int operation() {
    return operation;
  }

  public long offset() {
    return offset;
  }
}
