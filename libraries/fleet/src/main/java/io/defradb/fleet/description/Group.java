package io.defradb.fleet.description;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Assigns members to a group of hubs.
 *
 * @param selector the accepted values of each label; empty = the group takes the remaining members
 */
public record Group(String name, Map<String, List<String>> selector) {
  /** Copies the map. */
  public Group {
    selector = Collections.unmodifiableMap(new TreeMap<>(selector));
  }

  boolean selects(Map<String, String> labels) {
    return !selector.isEmpty() && matches(selector, labels);
  }

  /** Returns whether every label of a selector has one of its accepted values. */
  static boolean matches(Map<String, List<String>> selector, Map<String, String> labels) {
    return selector.entrySet().stream()
        .allMatch(
            it -> it.getValue().stream().anyMatch(value -> value.equals(labels.get(it.getKey()))));
  }

  /** Returns whether a selector accepts all labels that another selector accepts. */
  public static boolean covers(
      Map<String, List<String>> selector, Map<String, List<String>> other) {
    return selector.entrySet().stream()
        .allMatch(label ->
            other.containsKey(label.getKey())
                && label.getValue().containsAll(other.getOrDefault(label.getKey(), List.of())));
  }
}
