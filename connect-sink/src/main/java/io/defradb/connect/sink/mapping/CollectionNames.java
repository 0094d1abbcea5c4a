package io.defradb.connect.sink.mapping;

import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.settings.SinkSettings.KeyMode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Derives the name of the DefraDB collection to which the sink writes a Kafka record, from the
 * record's topic or source table. Immutable.
 */
final class CollectionNames {
  private static final Pattern MEMBER = Pattern.compile("\\$\\{source\\.([^}]*)}");

  /** The members of an event's source that distinguish tables of one name. */
  private static final List<String> NAMESPACE = List.of("name", "db", "schema");

  /** The key field that Debezium's ByLogicalTableRouter adds to keep the keys of tables apart. */
  private static final String PHYSICAL_TABLE = "__dbz__physicalTableIdentifier";

  private final SinkSettings settings;

  /**
   * The collection of a record.
   *
   * @param owner the topic or table that the collection is named after, which the node compares
   *     with that of earlier records; empty if the settings choose one collection for several
   */
  record Target(String collection, String owner) {}

  CollectionNames(SinkSettings settings) {
    this.settings = settings;
  }

  /**
   * Returns the collection; {@code null} for a tombstone without a source. The delete event before
   * it had one.
   */
  @Nullable Target of(SinkRecord record) {
    String format = settings.formatted(record.topic());
    if (!settings.isNamedBySource()) {
      return target(record, format, topicNamespace(record));
    }
    if (record.value() == null) {
      return null;
    }
    RecordFields value = RecordFields.of(JsonTexts.structured(record.value()));
    RecordFields given = value == null ? null : RecordFields.of(value.value("source"));
    RecordFields source = given == null ? new RecordFields(Map.of()) : given;
    String namespace =
        NAMESPACE.stream()
            .map(source::value)
            .filter(Objects::nonNull)
            .map(String::valueOf)
            .collect(Collectors.joining("."));
    return target(record, withMembers(format, source), namespace);
  }

  private Target target(SinkRecord record, String written, String namespace) {
    String collection = SinkSettings.collectionName(written);
    if (settings.isShared() || !settings.isNamedBySource() && !settings.isNamedByTopic()) {
      return new Target(collection, "");
    }
    boolean isQualified = !namespace.isEmpty() && !isKeyGlobal(record);
    return new Target(collection, isQualified ? written + " of " + namespace : written);
  }

  /**
   * Returns {@code prefix.schema} of a topic {@code prefix.schema.table} that a transform has
   * renamed; empty for other topics.
   */
  private static String topicNamespace(SinkRecord record) {
    String topic = record.originalTopic();
    int end = topic.lastIndexOf('.');
    return topic.equals(record.topic()) || topic.indexOf('.') == end ? "" : topic.substring(0, end);
  }

  /** Returns whether no other row of any table can have the record's key. */
  private boolean isKeyGlobal(SinkRecord record) {
    if (settings.keyMode() != KeyMode.RECORD_KEY || !settings.keyFields().isEmpty()) {
      return settings.keyMode() == KeyMode.KAFKA;
    }
    RecordFields key = RecordFields.of(JsonTexts.structured(record.key()));
    return key != null && (key.has(PHYSICAL_TABLE) || KeyReader.isOfNode(record));
  }

  private static String withMembers(String format, RecordFields source) {
    Matcher members = MEMBER.matcher(format);
    var name = new StringBuilder();
    while (members.find()) {
      Object member = source.value(members.group(1));
      if (member == null) {
        throw new UnmappableRecordException(
            "the record lacks the source that names its collection: send change events with their"
                + " envelope, or use ${topic} in collection.name.format",
            Map.of("Member", "source." + members.group(1)));
      }
      members.appendReplacement(name, Matcher.quoteReplacement(member.toString()));
    }
    return members.appendTail(name).toString();
  }
}
