package io.defradb.connect.sink.write;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Map;

/**
 * Thrown if the DefraDB node was replaced, purged or restored after the Kafka sink read its stored
 * offset. The node then has another change feed ID, or has stored less than it reported. Nothing
 * was applied.
 */
public final class NodeChangedException extends DefraException {
  private static final long serialVersionUID = 1L;

  public NodeChangedException(String text) {
    super(ErrorCode.FEED_GONE, text, Map.of(), null);
  }
}
