package io.defradb.connect.iceberg.event;

import org.apache.kafka.connect.errors.DataException;

/** Thrown when a record cannot be stored in its table. The message contains no field values. */
public final class RejectedRecordException extends DataException {
  private static final long serialVersionUID = 1;

  public RejectedRecordException(String message) {
    super(message);
  }

  public RejectedRecordException(String docId, String problem) {
    super("document " + docId + ": " + problem);
  }
}
