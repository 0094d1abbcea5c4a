package io.defradb.connect.sink.write;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Map;

/**
 * Thrown if the DefraDB node rejects a batch of the Kafka sink's records because of its content.
 * Nothing was applied.
 */
public final class BatchRejectedException extends DefraException {
  private static final long serialVersionUID = 1L;

  /** The node did not name the rejected operation. */
  public static final int UNNAMED = -1;

  private final int operation;

  /**
   * @param operation index of the rejected operation in the batch, or {@link #UNNAMED}
   */
  public BatchRejectedException(ErrorCode code, String text, int operation) {
    super(code, text, Map.of(), null);
    this.operation = operation;
  }

  /** Returns false if every other record would be rejected for the same reason. */
  boolean isAboutRecords() {
    return switch (code().category()) {
      case INVALID, TOO_LARGE -> true;
      case NOT_FOUND, REFUSED, GONE, FORBIDDEN -> operation != UNNAMED;
      case RETRY, INTERNAL -> false;
    };
  }

  public int operation() {
    return operation;
  }
}
