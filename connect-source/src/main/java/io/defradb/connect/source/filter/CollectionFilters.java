package io.defradb.connect.source.filter;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;

/** Reads and combines JSON objects that have a GraphQL filter for each collection. */
public final class CollectionFilters {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private CollectionFilters() {}

  /** Parses a JSON object with all digits of its numbers; empty for any other text. */
  public static Optional<ObjectNode> object(String text) {
    try {
      return JSON.readTree(text) instanceof ObjectNode object
          ? Optional.of(object)
          : Optional.empty();
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }

  /** Validates a setting, which may be empty. */
  public static void check(String key, Object value) {
    if (value instanceof String text && !text.isBlank() && object(text).isEmpty()) {
      throw new ConfigException(key, value, "must be a JSON object of filters by collection");
    }
  }

  /** Returns the filter of a collection, if the filters have one. */
  public static Optional<JsonNode> of(String filters, String collection) {
    return object(filters).map(all -> all.get(collection));
  }

  /** Returns filters that select the documents of a collection which also match a condition. */
  public static String narrow(String filters, String collection, JsonNode condition) {
    ObjectNode narrowed = JSON.createObjectNode();
    var both = narrowed.putObject(collection).putArray("_and").add(condition);
    of(filters, collection).filter(it -> !it.isEmpty()).ifPresent(both::add);
    return narrowed.toString();
  }
}
