package io.defradb.connect.sink.settings;

import io.defradb.connect.settings.ConfigErrors;
import io.defradb.connect.settings.NodeConfigKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.Config;

/**
 * Validates the Kafka sink connector's configuration as a whole: reports unknown and contradictory
 * settings, which the validator of a single setting cannot detect.
 */
public final class SinkValidation {
  /** Connect's setting for the first offset; its default is earliest. */
  public static final String OFFSET_RESET = "consumer.override.auto.offset.reset";

  /** Prefixes of Connect's settings that exist only for sinks. */
  private static final List<String> FRAMEWORK_KEYS = List.of("topics");

  private static final String ADMIN_SERVERS = SinkSettings.ADMIN + "bootstrap.servers";

  private SinkValidation() {}

  /** Returns the settings under the sink's own names. */
  public static Map<String, String> resolved(Map<String, String> given) {
    return SinkAliases.resolve(given);
  }

  /** Reports these errors; returns whether all settings are valid. */
  public static boolean checkKeys(Config config, Map<String, String> given) {
    List<String> own = new ArrayList<>(SinkConfigDef.DEF.names());
    own.addAll(SinkAliases.names());
    ConfigErrors.addUnknown(config, given.keySet(), own, FRAMEWORK_KEYS);
    NodeConfigKeys.checkTogether(config);
    checkTogether(config, resolved(given));
    checkAdminClient(config, given.keySet());
    checkTopicsOfFields(config, resolved(given), DocumentConfigKeys.FIELDS_INCLUDED);
    checkTopicsOfFields(config, resolved(given), DocumentConfigKeys.FIELDS_EXCLUDED);
    if (ConfigErrors.isNone(config)) {
      SinkSettings settings = SinkSettings.of(given);
      checkHubs(config, settings);
      checkIncrements(config, settings);
    }
    return ConfigErrors.isNone(config);
  }

  /** Reports settings with which another hub could not apply records again. */
  private static void checkHubs(Config config, SinkSettings settings) {
    if (!settings.node().hasHubs()) {
      return;
    }
    Map<String, String> errors = new TreeMap<>();
    if (!settings.insertMode().operation().equals("upsert")) {
      errors.put(
          DocumentConfigKeys.INSERT_MODE,
          "must be upsert with several hubs: records are applied again after a switch");
    }
    if (settings.isReducing()) {
      errors.put(
          WriteConfigKeys.REDUCTION,
          "must be false with several hubs: an older value of another hub could win");
    }
    if (settings.isTruncateEnabled()) {
      errors.put(
          DocumentConfigKeys.TRUNCATE_ENABLED,
          "must be false with several hubs: a repeated truncate would delete later rows");
    }
    if (settings.isCreating()) {
      errors.put(
          SchemaConfigKeys.AUTO_CREATE,
          "must be false with several hubs: the other hubs would lack the collection");
    }
    if (settings.areTypesDeclared()) {
      errors.put(
          SchemaConfigKeys.LOGICAL_TYPES,
          "must be false with several hubs: the other hubs would lack the types");
    }
    if (settings.isEvolving()) {
      errors.put(
          SchemaConfigKeys.EVOLUTION,
          "must be none with several hubs: the other hubs would lack the fields");
    }
    errors.forEach((key, clause) -> ConfigErrors.add(config, key, clause));
  }

  /** Reports settings with which the increments of a record cannot be one commit on all nodes. */
  private static void checkIncrements(Config config, SinkSettings settings) {
    boolean hasHubs = settings.node().hasHubs();
    boolean isEncrypted = settings.isEncrypting() || !settings.encryptedFields().isEmpty();
    boolean isByKey =
        settings.match().equalsIgnoreCase("key")
            && settings.keyMode() != SinkSettings.KeyMode.DOCID;
    if ((hasHubs || settings.areIncrementsIdempotent())
        && !settings.incrementFields().isEmpty()
        && (isEncrypted || !isByKey)) {
      ConfigErrors.add(
          config,
          DocumentConfigKeys.INCREMENT_FIELDS,
          "needs primary.key.match=key and no encryption with "
              + (hasHubs ? "several hubs" : DocumentConfigKeys.INCREMENT_IDEMPOTENT + "=true")
              + ": otherwise an increment could count twice");
    }
  }

  private static void checkTogether(Config config, Map<String, String> values) {
    String mode =
        values.getOrDefault(DocumentConfigKeys.KEY_MODE, "record_key").toLowerCase(Locale.ROOT);
    String insert =
        values.getOrDefault(DocumentConfigKeys.INSERT_MODE, "upsert").toLowerCase(Locale.ROOT);
    String keyFields = values.getOrDefault(DocumentConfigKeys.KEY_FIELDS, "");
    if (mode.equals("record_value") && keyFields.isBlank()) {
      ConfigErrors.add(
          config,
          DocumentConfigKeys.KEY_FIELDS,
          "must name the key's fields when primary.key.mode is record_value");
    }
    if (mode.equals("kafka") && !keyFields.isBlank() && keyFields.split(",").length != 3) {
      ConfigErrors.add(
          config,
          DocumentConfigKeys.KEY_FIELDS,
          "must name three fields when primary.key.mode is kafka: for topic, partition and offset");
    }
    if (mode.equals("docid") && !insert.equals("update")) {
      ConfigErrors.add(
          config,
          DocumentConfigKeys.INSERT_MODE,
          "must be update when primary.key.mode is docid: a DocID comes from a document's content");
    }
    if (mode.equals("kafka")
        && Boolean.parseBoolean(values.get(DocumentConfigKeys.DELETE_ENABLED))) {
      ConfigErrors.add(
          config,
          DocumentConfigKeys.DELETE_ENABLED,
          "cannot be true when primary.key.mode is kafka: no record refers to an earlier one");
    }
    if (values
            .getOrDefault(DocumentConfigKeys.UPDATE_FIELDS, "")
            .strip()
            .equalsIgnoreCase("changed")
        && (mode.equals("docid") || insert.equals("insert") || insert.equals("replace"))) {
      ConfigErrors.add(
          config,
          DocumentConfigKeys.UPDATE_FIELDS,
          "needs insert.mode=upsert or update, and a key instead of a DocID");
    }
    if (Boolean.parseBoolean(values.get(DocumentConfigKeys.TRUNCATE_ENABLED))
        && Boolean.parseBoolean(values.get(DocumentConfigKeys.SHARED))) {
      ConfigErrors.add(
          config,
          DocumentConfigKeys.TRUNCATE_ENABLED,
          "cannot be true with collection.shared: it would delete the rows of other tables");
    }
    if (!values.getOrDefault(DocumentConfigKeys.VERSION_FIELD, "").isBlank()
        && mode.equals("docid")) {
      ConfigErrors.add(config, DocumentConfigKeys.VERSION_FIELD, "needs a key instead of a DocID");
    }
    String change =
        values.getOrDefault(WriteConfigKeys.NODE_CHANGE, "fail").toLowerCase(Locale.ROOT);
    if (values.getOrDefault(OFFSET_RESET, "earliest").equals("latest")
        && !change.equals("continue")) {
      ConfigErrors.add(
          config,
          WriteConfigKeys.NODE_CHANGE,
          "must be continue when "
              + OFFSET_RESET
              + " is latest: if a topic has lost its first records, seeking to its beginning"
              + " would skip the others");
    }
  }

  /** Reports fields of unknown topics, which would have no effect. */
  private static void checkTopicsOfFields(Config config, Map<String, String> values, String key) {
    Set<String> topics = texts(values, "topics");
    if (topics.isEmpty() || !values.getOrDefault("transforms", "").isBlank()) {
      return;
    }
    for (String entry : texts(values, key)) {
      String topic = FieldList.topic(entry);
      if (!topic.isEmpty() && !topics.contains(topic)) {
        ConfigErrors.add(
            config,
            key,
            "names the topic "
                + topic
                + ", which this sink does not read; a field with a colon is written topic:field");
      }
    }
  }

  private static Set<String> texts(Map<String, String> values, String key) {
    Set<String> texts =
        new TreeSet<>(List.of(values.getOrDefault(key, "").strip().split("\\s*,\\s*")));
    texts.remove("");
    return texts;
  }

  private static void checkAdminClient(Config config, Set<String> given) {
    boolean isWanted =
        given.stream()
            .anyMatch(key ->
                key.startsWith(SinkSettings.ADMIN)
                    && !key.startsWith(SinkSettings.ADMIN + SinkSettings.OVERRIDE));
    if (isWanted && !given.contains(ADMIN_SERVERS)) {
      ConfigErrors.add(
          config, ADMIN_SERVERS, "must be set where another setting begins with admin.");
    }
  }
}
