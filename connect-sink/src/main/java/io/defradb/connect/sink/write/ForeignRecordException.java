package io.defradb.connect.sink.write;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Map;

/**
 * Thrown if a Kafka record contradicts the offset that the node stored for the sink, because the
 * topic was recreated or truncated, or belongs to another cluster.
 */
public final class ForeignRecordException extends DefraException {
  private static final long serialVersionUID = 1L;

  ForeignRecordException(String text, Map<String, ?> context) {
    super(ErrorCode.POSITION_MISMATCH, text, context, null);
  }
}
