package io.defradb.connect.source.settings;

import io.defradb.connect.settings.ConfigErrors;
import io.defradb.connect.settings.NodeConfigKeys;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Validates the Kafka source connector's configuration as a whole: reports unknown and
 * contradictory settings, which the validator of a single setting cannot detect.
 */
public final class SourceValidation {
  /** Prefixes of settings that belong to Connect's sources, to tasks or to clients. */
  private static final List<String> FRAMEWORK_KEYS =
      List.of(
          "topic.creation.",
          "exactly.once.support",
          "transaction.boundary",
          "defradb.task.",
          SignalConfigKeys.CONSUMER_PREFIX);

  private SourceValidation() {}

  /** Reports these errors; returns whether all settings are valid. */
  public static boolean checkKeys(Config config, Map<String, String> given) {
    ConfigDef strategy = TopicConfigKeys.ownSettings(given);
    Set<String> known = new HashSet<>(SourceConfigDef.DEF.names());
    known.addAll(strategy.names());
    given.keySet().stream().filter(FieldMasks::isMask).forEach(known::add);
    HubGroups.names(given).forEach(group -> known.add(HubGroups.urlKey(group)));
    ConfigErrors.addUnknown(config, given.keySet(), known, FRAMEWORK_KEYS);
    strategy.validate(given).stream()
        .filter(value -> !value.errorMessages().isEmpty())
        .forEach(config.configValues()::add);
    NodeConfigKeys.checkTogether(config);
    SignalConfigKeys.check(config, given);
    NotificationConfigKeys.check(config, given);
    FilterConfigKeys.check(config, given);
    SnapshotConfigKeys.check(config, given);
    EventConfigKeys.check(config, given);
    if (ConfigErrors.isNone(config)) {
      TopicConfigKeys.check(config, given);
    }
    HubGroups.check(config, given);
    return ConfigErrors.isNone(config);
  }

  /**
   * Reports fields that no collection has.
   *
   * @param present names of existing fields
   */
  public static void checkFields(Config config, SourceSettings settings, Set<String> present) {
    ChangeFilter filter = settings.filter();
    for (FieldMasks.Rule rule : settings.eventFormat().masks().rules()) {
      checkFields(config, rule.key(), Set.copyOf(rule.fields()), present);
    }
    checkFields(config, FilterConfigKeys.FIELDS_INCLUDED, filter.fieldsIncluded(), present);
    checkFields(config, FilterConfigKeys.FIELDS_EXCLUDED, filter.fieldsExcluded(), present);
  }

  /** Reports keys of collections that are not among those that the connector reads. */
  public static void checkKeyColumns(Config config, KeyColumns keys, Collection<String> read) {
    for (KeyColumns.Rule rule : keys.rules()) {
      if (read.stream().noneMatch(rule::matches)) {
        ConfigErrors.add(
            config,
            KeyColumns.KEY,
            "names " + rule.collections() + ", but no such collection is read");
      }
    }
  }

  private static void checkFields(
      Config config, String key, Set<String> fields, Set<String> present) {
    for (String field : new TreeSet<>(fields)) {
      if (!present.contains(field)) {
        ConfigErrors.add(config, key, "names " + field + ", which none of the collections has");
      }
    }
  }
}
