package io.defradb.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Creates the error messages for JSON input, such as an HTTP request body or a backup file, that is
 * malformed or has a value of the wrong type. The default names the place, the expected and the
 * actual type. Safe for use by many threads.
 */
public interface JsonWording {
  JsonWording PLAIN = new JsonWording() {};

  /**
   * Returns the message for a value of the wrong type.
   *
   * @param place where the value is; null if it is the outermost one
   */
  default String wrongType(JsonNode found, JsonType wanted, @Nullable JsonPlace place) {
    String at = place == null ? "the JSON value" : place.path();
    String kind = found.getNodeType().name().toLowerCase(Locale.ROOT);
    return at + " must be " + wanted.description() + ", but is " + kind;
  }

  /** Returns the message for a number that is too large for any parser. */
  default String tooLarge() {
    return wrongType(DoubleNode.valueOf(Double.POSITIVE_INFINITY), JsonType.Simple.NUMBER, null);
  }

  /**
   * Returns the message for a text that is not JSON.
   *
   * @param reason the message of the JSON library
   */
  default String malformed(String reason) {
    return "invalid JSON: " + reason;
  }
}
