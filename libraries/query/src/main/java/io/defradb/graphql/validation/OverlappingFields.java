package io.defradb.graphql.validation;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.FieldCollector;
import io.defradb.graphql.syntax.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Implements the GraphQL validation rule that fields with the same response key must be mergeable,
 * and reports those that conflict.
 */
final class OverlappingFields {
  private static final String HINT =
      ". Use different aliases on the fields to fetch both if this was intentional.";

  private static final int DEPTH_MAX = 200;

  /** Maximum number of fields with one name that are compared with all following ones. */
  private static final int COMPARED_MAX = 16;

  private final FieldCollector fieldCollector;

  OverlappingFields(FieldCollector fieldCollector) {
    this.fieldCollector = fieldCollector;
  }

  /** Returns a message for each conflicting pair of fields in a selection set. */
  List<String> within(List<Node> nodes) {
    var messages = new ArrayList<String>();
    groups(nodes)
        .forEach((responseName, fields) -> {
          int compared = Math.min(fields.size(), COMPARED_MAX);
          for (int one = 0; one < compared; one++) {
            for (int other = one + 1; other < fields.size(); other++) {
              String reason = between(fields.get(one), fields.get(other), 0);
              if (reason != null) {
                messages.add("Fields \"" + responseName + "\" conflict because " + reason + HINT);
              }
            }
          }
        });
    return messages;
  }

  private Map<String, List<Node.Field>> groups(List<Node> nodes) {
    var groups = new LinkedHashMap<String, List<Node.Field>>();
    for (Node.Field field : fieldCollector.spread(nodes)) {
      groups.computeIfAbsent(field.responseName(), name -> new ArrayList<>(1)).add(field);
    }
    return groups;
  }

  @SuppressWarnings("ReferenceEquality") // the same node in the document
  private @Nullable String between(Node.Field first, Node.Field second, int depth) {
    if (first == second) {
      return null;
    }
    if (depth > DEPTH_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "request is too large", "Limit", "depth", "Max", DEPTH_MAX);
    }
    if (!first.name().equals(second.name())) {
      return first.name() + " and " + second.name() + " are different fields";
    }
    if (!hasSameArguments(first, second)) {
      return "they have differing arguments";
    }
    if (first.children() == null || second.children() == null) {
      return null;
    }
    Map<String, List<Node.Field>> others = groups(second.children());
    for (Map.Entry<String, List<Node.Field>> group : groups(first.children()).entrySet()) {
      List<Node.Field> other = others.getOrDefault(group.getKey(), List.of());
      String reason =
          other.isEmpty()
              ? null
              : between(group.getValue().getFirst(), other.getFirst(), depth + 1);
      if (reason != null) {
        return "subfields \"" + group.getKey() + "\" conflict because " + reason;
      }
    }
    return null;
  }

  private static boolean hasSameArguments(Node.Field first, Node.Field second) {
    if (first.arguments().size() != second.arguments().size()) {
      return false;
    }
    var given = new HashMap<String, Object>();
    first.arguments().forEach(it -> given.put(it.name(), it.value()));
    return second.arguments().stream().allMatch(it -> it.value().equals(given.get(it.name())));
  }
}
