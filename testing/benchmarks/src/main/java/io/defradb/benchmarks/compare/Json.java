package io.defradb.benchmarks.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Builds JSON request bodies, and parses and normalizes JSON responses so that a differential test
 * can compare those of two nodes.
 */
final class Json {
  private static final ObjectMapper MAPPER =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private Json() {}

  static String query(String graphql) {
    return MAPPER.createObjectNode().put("query", graphql).toString();
  }

  static String text(String value) {
    return MAPPER.getNodeFactory().textNode(value).toString();
  }

  /** Parses a text. If it is not JSON, it is compared as a string. */
  static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException noJson) {
      return MAPPER.getNodeFactory().textNode(text);
    }
  }

  /** Returns the same tree with all lists sorted. */
  static JsonNode sorted(JsonNode node) {
    if (node.isObject()) {
      ObjectNode members = MAPPER.createObjectNode();
      node.fields().forEachRemaining(it -> members.set(it.getKey(), sorted(it.getValue())));
      return members;
    }
    if (!node.isArray()) {
      return node;
    }
    List<JsonNode> elements = new ArrayList<>();
    node.forEach(it -> elements.add(sorted(it)));
    elements.sort(Comparator.comparing(JsonNode::toString));
    return MAPPER.createArrayNode().addAll(elements);
  }
}
