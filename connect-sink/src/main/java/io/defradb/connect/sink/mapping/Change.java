package io.defradb.connect.sink.mapping;

import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * The document change that a consumed Kafka record describes, independent of the record's format:
 * fields to write, or a delete. Supported formats are plain records (also JSON texts), tombstones,
 * change events in Debezium's envelope (including this product's), and MongoDB's change events,
 * from its own connector or Debezium.
 *
 * @param fields {@code null} = delete
 * @param before the fields before the change, if the envelope has them; deletes by value fields
 *     need them
 * @param documentKey the decoded key, if the record's own key only encodes it; {@code null}
 *     otherwise
 * @param origin source of the event, if that is a node; {@code null} otherwise
 * @param isReplacing whether the document has no other fields any more, and the event does not list
 *     the removed ones
 */
record Change(
    @Nullable RecordFields fields,
    @Nullable RecordFields before,
    @Nullable RecordFields documentKey,
    @Nullable Origin origin,
    boolean isReplacing) {

  /** Debezium's operations for a truncated table and for a message in the database's log. */
  private static final Set<String> WITHOUT_ROWS = Set.of("t", "m");

  /** Creates a change that does not replace a document. */
  Change(
      @Nullable RecordFields fields,
      @Nullable RecordFields before,
      @Nullable RecordFields documentKey,
      @Nullable Origin origin) {
    this(fields, before, documentKey, origin, false);
  }

  /** A node's feed and its collection. */
  record Origin(String feedId, String collection) {}

  /**
   * Returns the same change with renamed fields. Fields before the change are only renamed for a
   * delete, which needs them.
   *
   * @param names new names by old name
   * @param isUsed whether the value of a new name is used
   */
  Change renamed(Map<String, String> names, Predicate<String> isUsed) {
    return new Change(
        RecordFields.renamed(fields, names, isUsed),
        RecordFields.renamed(before, names, name -> isDelete() && isUsed.test(name)),
        RecordFields.renamed(documentKey, names, isUsed),
        origin,
        isReplacing);
  }

  /** Returns the change without fields whose values the event omits. */
  Change known() {
    return fields == null
        ? this
        : new Change(fields.known(), before, documentKey, origin, isReplacing);
  }

  boolean isDelete() {
    return fields == null;
  }

  /** Parses a record; {@code null} for an event that does not concern documents. */
  static @Nullable Change of(SinkRecord record) {
    if (record.value() == null) {
      return new Change(null, null, null, null);
    }
    Object read = JsonTexts.structured(record.value());
    SchemaAndPayload.refuse(read, "value");
    RecordFields value = RecordFields.of(read);
    if (value == null) {
      throw new UnmappableRecordException(
          "the value has no fields: a structured value or a tombstone is needed",
          Map.of("Type", record.value().getClass().getSimpleName()));
    }
    if (isEnvelope(value)) {
      return ofEnvelope(value, record);
    }
    return MongoChanges.isOne(value) ? MongoChanges.of(value) : new Change(value, null, null, null);
  }

  private static boolean isEnvelope(RecordFields value) {
    return value.has("op")
        && value.has("source")
        && (value.has("after")
            || value.has("before")
            || WITHOUT_ROWS.contains(String.valueOf(value.value("op")))
                && (value.has("ts_ms") || value.has("message"))
                && RecordFields.of(value.value("source")) != null);
  }

  private static Change ofEnvelope(RecordFields value, SinkRecord record) {
    if (MongoChanges.isInEnvelope(value)) {
      return MongoChanges.ofEnvelope(value, record);
    }
    String op = String.valueOf(value.value("op"));
    RecordFields before = RecordFields.of(value.value("before"));
    Origin origin = origin(RecordFields.of(value.value("source")));
    return switch (op) {
      case "c", "u", "r" -> {
        RecordFields after = RecordFields.of(value.value("after"));
        if (after == null) {
          throw new UnmappableRecordException(
              "a change event has no after image", Map.of("Op", op));
        }
        yield new Change(after, before, null, origin);
      }
      case "d" -> new Change(null, before, null, origin);
      default ->
          throw new UnmappableRecordException(
              "a change event has an operation that is not supported", Map.of("Op", op));
    };
  }

  private static @Nullable Origin origin(@Nullable RecordFields source) {
    return source != null
            && source.value("feedId") instanceof String feedId
            && source.value("collection") instanceof String collection
        ? new Origin(feedId, collection)
        : null;
  }
}
