package io.defradb.connect.sink.settings;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Maps setting names of other Kafka sink connectors to those of the DefraDB sink, so that an
 * existing configuration needs few changes.
 */
final class SinkAliases {
  private static final Map<String, String> KEYS_BY_ALIAS =
      Map.of(
          "pk.mode", DocumentConfigKeys.KEY_MODE,
          "pk.fields", DocumentConfigKeys.KEY_FIELDS,
          "fields.whitelist", DocumentConfigKeys.FIELDS_INCLUDED,
          "table.name.format", DocumentConfigKeys.COLLECTION_FORMAT,
          "collection.name", DocumentConfigKeys.COLLECTION_FORMAT,
          "max.retries", WriteConfigKeys.RETRIES_MAX,
          "retry.backoff.ms", WriteConfigKeys.RETRY_DELAY);

  /** Settings whose values also have other names. */
  private static final String AUTO_EVOLVE = "auto.evolve";

  private static final String ON_NULL = "behavior.on.null.values";

  private SinkAliases() {}

  static Set<String> names() {
    Set<String> names = new TreeSet<>(KEYS_BY_ALIAS.keySet());
    names.add(AUTO_EVOLVE);
    names.add(ON_NULL);
    return names;
  }

  /** Renames the settings. If both names are given, the sink's own takes precedence. */
  static Map<String, String> resolve(Map<String, String> given) {
    Map<String, String> resolved = new LinkedHashMap<>(given);
    Map<String, String> translated = new HashMap<>();
    KEYS_BY_ALIAS.forEach((alias, key) -> move(resolved, alias, key, translated));
    move(resolved, AUTO_EVOLVE, SchemaConfigKeys.EVOLUTION, translated);
    move(resolved, ON_NULL, DocumentConfigKeys.DELETE_ENABLED, translated);
    translated.forEach(resolved::putIfAbsent);
    return resolved;
  }

  private static void move(
      Map<String, String> given, String alias, String key, Map<String, String> translated) {
    String value = given.remove(alias);
    if (value != null) {
      translated.put(key, translateValue(alias, value));
    }
  }

  private static String translateValue(String alias, String value) {
    return switch (alias + "=" + value.strip().toLowerCase(Locale.ROOT)) {
      case AUTO_EVOLVE + "=true" -> "basic";
      case AUTO_EVOLVE + "=false" -> "none";
      case ON_NULL + "=delete" -> "true";
      case ON_NULL + "=ignore" -> "false";
      default -> value;
    };
  }
}
