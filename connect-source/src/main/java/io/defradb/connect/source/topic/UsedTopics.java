package io.defradb.connect.source.topic;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers recently used Kafka topic names, to detect names that Kafka treats as colliding because
 * they differ only in dots and underscores. For one thread.
 */
public final class UsedTopics {
  private static final int NAMES_MAX = 10_000;
  private static final int SHOWN_MAX = 80;

  /** The names by their collision keys, with the least recently used name first. */
  private final Map<String, String> names = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * Returns why Kafka rejects a topic name, in the format of {@link TopicNames#fault}, or null. A
   * valid name is remembered as used.
   */
  public @Nullable String fault(@Nullable String name) {
    String fault = TopicNames.fault(name);
    if (fault != null || name == null) {
      return fault;
    }
    String key = TopicNames.collisionKey(name);
    String used = names.get(key);
    if (used == null) {
      if (names.size() == NAMES_MAX) {
        names.remove(names.keySet().iterator().next());
      }
      names.put(key, name);
      return null;
    }
    return used.equals(name)
        ? null
        : "differs from the topic " + shown(used) + " in . and _ only, which Kafka rejects";
  }

  private static String shown(String name) {
    return name.length() > SHOWN_MAX ? name.substring(0, SHOWN_MAX) + "…" : name;
  }
}
