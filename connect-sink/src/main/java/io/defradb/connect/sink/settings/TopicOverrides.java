package io.defradb.connect.sink.settings;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the settings {@code topic.override.<topic>.<setting>}, which apply to one topic. */
public final class TopicOverrides {
  private static final String PREFIX = "topic.override.";

  /** The settings that say how records become documents. */
  private static final Set<String> SETTINGS =
      Set.copyOf(
          Stream.concat(
                  DocumentConfigKeys.names().stream(),
                  Stream.of(
                      SchemaConfigKeys.AUTO_CREATE,
                      SchemaConfigKeys.EVOLUTION,
                      SchemaConfigKeys.LOGICAL_TYPES))
              .toList());

  private TopicOverrides() {}

  /** Returns the name of a topic's setting. */
  public static String key(String topic, String setting) {
    return PREFIX + topic + "." + setting;
  }

  /** Returns the settings without the valid overrides. */
  public static Map<String, String> common(Map<String, String> given) {
    Map<String, String> common = new HashMap<>(given);
    common.keySet().removeIf(key -> setting(key).isPresent());
    return common;
  }

  /** Returns the complete settings of each topic that has overrides. */
  public static Map<String, Map<String, String>> byTopic(Map<String, String> given) {
    Map<String, Map<String, String>> topics = new TreeMap<>();
    given.forEach((key, value) ->
        setting(key)
            .ifPresent(setting -> {
              String topic = key.substring(PREFIX.length(), key.length() - setting.length() - 1);
              topics.computeIfAbsent(topic, any -> common(given)).put(setting, value);
            }));
    return topics;
  }

  /** Returns the setting that a key overrides. Topics and settings both contain dots. */
  private static Optional<String> setting(String key) {
    return SETTINGS.stream()
        .filter(setting ->
            key.startsWith(PREFIX) && key.substring(PREFIX.length()).endsWith("." + setting))
        .max(Comparator.comparingInt(String::length));
  }
}
