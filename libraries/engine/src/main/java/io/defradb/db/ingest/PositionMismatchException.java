package io.defradb.db.ingest;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Thrown when a batch of ingested records comes from another cluster or topic than the offset
 * stored for its partition, although the topic name is the same. Nothing was applied.
 */
public final class PositionMismatchException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final transient SourcePartition stored;
  private final transient SourcePartition given;

  PositionMismatchException(SourcePartition stored, SourcePartition given) {
    super(
        ErrorCode.POSITION_MISMATCH,
        "position belongs to another cluster or topic",
        "Stored",
        stored,
        "Given",
        given);
    this.stored = stored;
    this.given = given;
  }

  public SourcePartition stored() {
    return stored;
  }

  public SourcePartition given() {
    return given;
  }
}
