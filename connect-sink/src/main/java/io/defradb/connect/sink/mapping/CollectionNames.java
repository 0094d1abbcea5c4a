package io.defradb.connect.sink.mapping;

import io.defradb.connect.sink.settings.SinkSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Derives the name of the DefraDB collection to which the sink writes a Kafka record, from the
 * record's topic or source table. For one thread.
 */
final class CollectionNames {
  private static final Pattern MEMBER = Pattern.compile("\\$\\{source\\.([^}]*)}");

  private final SinkSettings settings;

  /** The source of each collection's name: a topic or table, or the name itself. */
  private final Map<String, String> origins = new HashMap<>();

  CollectionNames(SinkSettings settings) {
    this.settings = settings;
  }

  /**
   * Returns the collection; {@code null} for a tombstone without a source. The delete event before
   * it had one.
   *
   * @throws UnmappableRecordException if another topic or table already maps to the collection,
   *     because their names differ only in characters that collection names cannot have
   */
  @Nullable String of(SinkRecord record) {
    String written = written(record);
    if (written == null) {
      return null;
    }
    String name = SinkSettings.collectionName(written);
    if (name.equals(written)) {
      origins.put(name, written); // an exact name takes precedence
      return name;
    }
    String origin = origins.putIfAbsent(name, written);
    if (origin != null && !origin.equals(written)) {
      throw new UnmappableRecordException(
          "two topics or tables map to one collection: separate them with collection.name.format"
              + " or Kafka's RegexRouter",
          Map.of("Collection", name, "Names", origin + " and " + written));
    }
    return name;
  }

  private @Nullable String written(SinkRecord record) {
    String format = settings.formatted(record.topic());
    if (!settings.isNamedBySource()) {
      return format;
    }
    if (record.value() == null) {
      return null;
    }
    RecordFields value = RecordFields.of(JsonTexts.structured(record.value()));
    RecordFields source = value == null ? null : RecordFields.of(value.value("source"));
    Matcher members = MEMBER.matcher(format);
    var name = new StringBuilder();
    while (members.find()) {
      Object member = source == null ? null : source.value(members.group(1));
      if (member == null) {
        throw new UnmappableRecordException(
            "the record lacks the source that names its collection",
            Map.of("Member", "source." + members.group(1)));
      }
      members.appendReplacement(name, Matcher.quoteReplacement(member.toString()));
    }
    return members.appendTail(name).toString();
  }
}
