package io.defradb.connect.sink.settings;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parsed value of a Kafka sink setting that lists record fields, each for all topics or for one
 * topic. An entry is {@code field}, for all topics, or {@code topic:field}. Immutable.
 */
public record FieldList(Set<String> entries) {
  private static final char SEPARATOR = ':';

  public FieldList {
    entries = Set.copyOf(entries);
  }

  /**
   * Parses a list.
   *
   * @param renamedFields new names by old name; an entry with an old name also applies to its new
   *     one
   */
  static FieldList of(List<String> entries, Map<String, String> renamedFields) {
    Set<String> all = new HashSet<>(entries);
    for (String entry : entries) {
      String field = field(entry);
      String renamed = renamedFields.get(field);
      if (renamed != null && !renamedFields.containsValue(field)) {
        all.add(entry.substring(0, entry.length() - field.length()) + renamed);
      }
    }
    return new FieldList(all);
  }

  /** Returns the topic of an entry, or an empty text if the entry is for every topic. */
  static String topic(String entry) {
    return entry.substring(0, Math.max(0, entry.indexOf(SEPARATOR)));
  }

  static String field(String entry) {
    return entry.substring(entry.indexOf(SEPARATOR) + 1);
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns whether the field is listed for this topic or for every topic. */
  public boolean contains(String topic, String field) {
    return !isEmpty() && (entries.contains(field) || entries.contains(topic + SEPARATOR + field));
  }
}
