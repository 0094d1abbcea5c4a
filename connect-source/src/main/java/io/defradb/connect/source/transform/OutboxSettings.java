package io.defradb.connect.source.transform;

import io.defradb.connect.settings.AllowedValues;
import io.defradb.connect.source.topic.TopicNames;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings of the Kafka Connect transform that routes outbox documents to topics, named as in
 * Debezium's outbox router for collections. The names of its router for tables, which begin with
 * {@code table.}, are accepted, too. Immutable.
 *
 * @param id field with the message's ID; empty = the DocID
 * @param timestamp field with the record's timestamp; empty = the time of sending
 * @param invalid handling of updates
 */
record OutboxSettings(
    String id,
    String key,
    String payload,
    String timestamp,
    boolean isExpanded,
    boolean isEmptyPayloadATombstone,
    Invalid invalid,
    List<Placement> placements,
    String routedBy,
    Pattern topicRegex,
    String topic,
    boolean isTopicChecked) {
  private static final String ID = "collection.field.event.id";
  private static final String KEY = "collection.field.event.key";
  private static final String PAYLOAD = "collection.field.event.payload";
  private static final String TIMESTAMP = "collection.field.event.timestamp";
  private static final String EXPANDED = "collection.expand.json.payload";
  private static final String INVALID = "collection.op.invalid.behavior";
  private static final String MORE_HEADERS = "collection.fields.additional.placement";
  private static final String ROUTE = "route.by.field";
  private static final String REGEX = "route.topic.regex";
  private static final String TOPIC = "route.topic.replacement";
  private static final String TOMBSTONES = "route.tombstone.on.empty.payload";
  private static final String ROUTED_BY = "${routedByValue}";

  static final ConfigDef DEF =
      new ConfigDef()
          .define(
              ID,
              Type.STRING,
              "",
              Importance.MEDIUM,
              "Field with the message's ID, which becomes the header id; empty: the DocID.")
          .define(KEY, Type.STRING, "aggregateid", Importance.MEDIUM, "Field with the message key.")
          .define(
              PAYLOAD, Type.STRING, "payload", Importance.MEDIUM, "Field with the message value.")
          .define(
              TIMESTAMP,
              Type.STRING,
              "",
              Importance.LOW,
              "Field with its timestamp in Kafka, a time or milliseconds; empty: the time of"
                  + " sending.")
          .define(
              EXPANDED,
              Type.BOOLEAN,
              false,
              Importance.LOW,
              "Whether a JSON payload is sent as its value, not as text.")
          .define(
              INVALID,
              Type.STRING,
              "warn",
              AllowedValues.of("warn", "error", "fatal"),
              Importance.MEDIUM,
              "Handling of updates, which cannot change a message that was sent. warn, error:"
                  + " logged at this level and skipped; fatal: it fails.")
          .define(
              MORE_HEADERS,
              Type.LIST,
              "",
              Importance.LOW,
              "Fields to add as headers, as field:header or field:header:name.")
          .define(
              ROUTE, Type.STRING, "aggregatetype", Importance.MEDIUM, "Field that names the topic.")
          .define(
              REGEX,
              Type.STRING,
              "(?<routedByValue>.*)",
              LambdaValidator.with(OutboxSettings::checkRegex, () -> "regular expression"),
              Importance.LOW,
              "Expression for that field's value; without a match the value itself is the topic.")
          .define(
              TOPIC,
              Type.STRING,
              "outbox.event." + ROUTED_BY,
              Importance.MEDIUM,
              "The topic; " + ROUTED_BY + " stands for that field's value, $1 for a group.")
          .define(
              DocumentTopics.CHECK,
              Type.BOOLEAN,
              true,
              Importance.LOW,
              DocumentTopics.CHECK_MEANING)
          .define(
              TOMBSTONES,
              Type.BOOLEAN,
              false,
              Importance.LOW,
              "Whether an empty payload is sent as a tombstone, not as an empty string.");

  enum Invalid {
    WARN,
    ERROR,
    FATAL
  }

  /** A field and the header to which it is copied. */
  record Placement(String field, String header) {
    private static Placement parse(String text) {
      String[] parts = text.split(":", -1);
      if (parts.length < 2 || parts.length > 3 || !parts[1].equals("header")) {
        throw new ConfigException(MORE_HEADERS, text, "must be field:header or field:header:name");
      }
      return new Placement(parts[0], parts[parts.length == 3 ? 2 : 0]);
    }
  }

  OutboxSettings {
    placements = List.copyOf(placements);
  }

  static OutboxSettings of(Map<String, ?> given) {
    Map<String, Object> translated = new HashMap<>();
    given.forEach(
        (key, value) -> translated.put(key.replaceFirst("^table\\.", "collection."), value));
    given.forEach((key, value) -> {
      if (DEF.names().contains(key)) {
        translated.put(key, value);
      }
    });
    var config = new AbstractConfig(DEF, translated, false);
    boolean isTopicChecked = config.getBoolean(DocumentTopics.CHECK);
    if (isTopicChecked) {
      requireTopic(config.getString(TOPIC));
    }
    return new OutboxSettings(
        config.getString(ID),
        config.getString(KEY),
        config.getString(PAYLOAD),
        config.getString(TIMESTAMP),
        config.getBoolean(EXPANDED),
        config.getBoolean(TOMBSTONES),
        Invalid.valueOf(config.getString(INVALID).toUpperCase(Locale.ROOT)),
        config.getList(MORE_HEADERS).stream().map(Placement::parse).toList(),
        config.getString(ROUTE),
        Pattern.compile(config.getString(REGEX)),
        config.getString(TOPIC),
        isTopicChecked);
  }

  /** Returns the document's fields that a message contains. */
  Set<String> fields() {
    Set<String> fields = new LinkedHashSet<>(List.of(payload, key, routedBy, id, timestamp));
    placements.forEach(placement -> fields.add(placement.field()));
    return fields;
  }

  /**
   * Returns whether to reject a document without a text for the topic, if the topic's name depends
   * on it.
   */
  boolean isEmptyRefused() {
    return isTopicChecked && topic.indexOf('$') >= 0;
  }

  private static void requireTopic(String topic) {
    String fault = TopicNames.faultOfReplacement(topic);
    if (fault != null) {
      throw new ConfigException(
          TOPIC
              + " "
              + fault
              + "; "
              + DocumentTopics.CHECK
              + "=false leaves it to later transforms");
    }
  }

  private static void checkRegex(String key, Object value) {
    try {
      Pattern.compile(String.valueOf(value));
    } catch (PatternSyntaxException e) {
      throw new ConfigException(key, value, e.getMessage());
    }
  }
}
