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
    return !selector.isEmpty()
        && selector.entrySet().stream()
            .allMatch(
                it ->
                    it.getValue().stream()
                        .anyMatch(value -> value.equals(labels.get(it.getKey()))));
  }
}
