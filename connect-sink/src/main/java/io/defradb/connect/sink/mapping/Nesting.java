package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/**
 * Rejects Kafka record values whose JSON is nested too deeply for the sink to send them to the
 * DefraDB node. A deeper value would make the whole batch fail, so it is rejected while it affects
 * only its own record.
 */
final class Nesting {
  /**
   * The maximum number of nested objects and lists, including the document: the node reads 300
   * levels.
   */
  static final int DEPTH_MAX = 299;

  private Nesting() {}

  /** Checks a document or a key. */
  static void check(JsonNode document) {
    check(document, 1);
  }

  private static void check(JsonNode node, int depth) {
    if (!node.isContainerNode()) {
      return;
    }
    if (depth > DEPTH_MAX) {
      throw new UnmappableRecordException("a value is nested too deeply", Map.of("Max", DEPTH_MAX));
    }
    for (JsonNode item : node) {
      check(item, depth + 1);
    }
  }
}
