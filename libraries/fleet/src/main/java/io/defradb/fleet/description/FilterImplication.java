package io.defradb.fleet.description;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.json.JsonTrees;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides from their form whether one filter selects all documents of another. If the form does not
 * show it, the result is false.
 */
public final class FilterImplication {
  private static final Set<String> LISTS = Set.of("_eq", "_in");
  private static final Set<String> LOWER_BOUNDS = Set.of("_gt", "_ge");
  private static final Set<String> UPPER_BOUNDS = Set.of("_lt", "_le");

  private FilterImplication() {}

  /** Returns whether each document that matches {@code narrow} matches {@code wide}, both JSON. */
  public static boolean holds(String narrow, String wide) {
    try {
      return narrow.equals(wide) || holds(parse(narrow), parse(wide));
    } catch (IOException unreadable) {
      return false;
    }
  }

  private static JsonNode parse(String filter) throws IOException {
    return JsonTrees.parseLossless(Bytes.utf8(filter).unsafeArray());
  }

  private static boolean holds(JsonNode narrow, JsonNode wide) {
    List<JsonNode> given = conjuncts(narrow);
    return conjuncts(wide).stream()
        .allMatch(required ->
            given.stream().anyMatch(condition -> implies(condition, required))
                || required.path("_or").valueStream().anyMatch(it -> holds(narrow, it)));
  }

  /** Returns the conditions that must all hold, each as an object with one property. */
  private static List<JsonNode> conjuncts(JsonNode filter) {
    List<JsonNode> conditions = new ArrayList<>();
    for (Map.Entry<String, JsonNode> property : filter.properties()) {
      if (property.getKey().equals("_and")) {
        property.getValue().forEach(part -> conditions.addAll(conjuncts(part)));
      } else {
        conditions.add(
            JsonNodeFactory.instance.objectNode().set(property.getKey(), property.getValue()));
      }
    }
    return conditions;
  }

  private static boolean implies(JsonNode condition, JsonNode required) {
    if (condition.equals(required)) {
      return true;
    }
    if (condition.path("_or").isArray()) {
      return condition.get("_or").valueStream().allMatch(part -> holds(part, required));
    }
    String field = required.fieldNames().next();
    return required.get(field).isObject()
        && !field.startsWith("_")
        && required
            .get(field)
            .propertyStream()
            .allMatch(
                wide -> condition.path(field).propertyStream().anyMatch(it -> implies(it, wide)));
  }

  private static boolean implies(
      Map.Entry<String, JsonNode> narrow, Map.Entry<String, JsonNode> wide) {
    if (LISTS.contains(narrow.getKey()) && LISTS.contains(wide.getKey())) {
      return values(wide).containsAll(values(narrow));
    }
    List<String> operators = List.of(narrow.getKey(), wide.getKey());
    if (narrow.equals(wide) || !narrow.getValue().isNumber() || !wide.getValue().isNumber()) {
      return narrow.equals(wide);
    }
    int order = narrow.getValue().decimalValue().compareTo(wide.getValue().decimalValue());
    boolean coversBound = order == 0 && wide.getKey().endsWith("e");
    return (LOWER_BOUNDS.containsAll(operators) && (order > 0 || coversBound))
        || (UPPER_BOUNDS.containsAll(operators) && (order < 0 || coversBound));
  }

  private static List<JsonNode> values(Map.Entry<String, JsonNode> condition) {
    return condition.getKey().equals("_in")
        ? condition.getValue().valueStream().toList()
        : List.of(condition.getValue());
  }
}
