package io.defradb.connect.settings;

import io.defradb.text.NearestName;
import java.util.Map;
import java.util.Optional;

/**
 * Maps setting names of SQL and MongoDB Kafka connectors to their DefraDB equivalents, so that the
 * error for an unknown setting can suggest the right one. For these names, {@link NearestName}
 * would find no setting or a wrong one.
 */
final class EquivalentSettings {
  private static final Map<String, String> EQUIVALENTS =
      Map.ofEntries(
          Map.entry("database.hostname", NodeSetting.URL.key()),
          Map.entry("connection.url", NodeSetting.URL.key()),
          Map.entry("connection.uri", NodeSetting.URL.key()),
          Map.entry("mongodb.connection.string", NodeSetting.URL.key()),
          Map.entry("database.server.name", "topic.prefix"),
          Map.entry("decimal.handling.mode", "logical.types.enabled"),
          Map.entry("table.include.list", "collection.include.list"),
          Map.entry("table.exclude.list", "collection.exclude.list"),
          Map.entry("column.include.list", "field.include.list"),
          Map.entry("column.exclude.list", "field.exclude.list"));

  private EquivalentSettings() {}

  static Optional<String> of(String foreign) {
    return Optional.ofNullable(EQUIVALENTS.get(foreign));
  }
}
