package io.defradb.connect.sink.mapping;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Thrown for a Kafka record that the sink can never convert to a document write; it belongs in the
 * dead letter queue.
 */
public final class UnmappableRecordException extends DefraException {
  private static final long serialVersionUID = 1L;

  public UnmappableRecordException(String text, Map<String, ?> context, @Nullable Throwable cause) {
    super(ErrorCode.INVALID_VALUE, text, context, cause);
  }

  UnmappableRecordException(String text, Map<String, ?> context) {
    this(text, context, null);
  }

  UnmappableRecordException(String text) {
    this(text, Map.of());
  }
}
