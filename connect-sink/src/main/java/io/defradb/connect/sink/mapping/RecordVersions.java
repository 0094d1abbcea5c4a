package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.sink.mapping.Row.Version;
import io.defradb.connect.sink.settings.SinkSettings;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Reads the versions with which the node orders the records of a row. Immutable. */
record RecordVersions(SinkSettings settings, FieldValues fieldValues) {
  /** Matches empty strings, and the zeros of decimals, JSON, times and UUIDs. */
  private static final Pattern EMPTY_TEXT =
      Pattern.compile("(0(\\.0+)?|AA==|\\{}|1970-01-01.*|00:00:00.*|0{8}-[-0]+)?");

  /** Describes the version of a record. An erasure has none, because nothing may hold it back. */
  Version of(ParsedRecord parsed, RecordFields key, CollectionSchema shape) {
    String field = settings.versionField();
    Change change = parsed.change();
    if (field.isEmpty() || SourceHeaders.isErasure(parsed.record())) {
      return Version.NONE;
    }
    if (change.isRewrittenDelete()) {
      return new Version(field, "delete", null);
    }
    RecordFields before = change.before();
    if (change.isDelete()) {
      boolean isStated = before != null && hasVersion(change, before, isKey(parsed.record(), key));
      String kind = parsed.record().value() == null ? "unknown" : "delete";
      return new Version(field, kind, isStated ? toJson(before, shape) : null);
    }
    if (change.isOfExistingRow()) {
      return new Version(
          field, "update", settings.areOnlyChangesWritten() ? toJson(before, shape) : null);
    }
    return new Version(field, change.isInsert() || change.isRead() ? "insert" : "unknown", null);
  }

  /** Returns whether a delete that was rewritten as a row, with its own names, has a version. */
  boolean isInRewrittenDelete(SinkRecord record, Change change) {
    if (settings.versionField().isEmpty()) {
      return false;
    }
    RecordFields image = new Renaming(settings).apply(change.fields(), name -> false);
    return image != null && hasVersion(change, image, isKey(record, new RecordFields(Map.of())));
  }

  /** Returns a test for the fields of the document's key and of the record's key. */
  private Predicate<String> isKey(SinkRecord record, RecordFields documentKey) {
    RecordFields given = RecordFields.of(JsonTexts.structured(record.key()));
    RecordFields key = documentKey.and(new Renaming(settings).apply(given, name -> false));
    return name -> key.has(name) || settings.keyFields().contains(name);
  }

  /**
   * Returns whether the image of a deleted row has the row's version. Unless its table has REPLICA
   * IDENTITY FULL, PostgreSQL sends only the key, and Debezium fills the other columns with nulls,
   * zeros and defaults. Such a version would make every delete look outdated.
   *
   * @param image the fields by their names in the collection
   */
  private boolean hasVersion(Change change, RecordFields image, Predicate<String> isKey) {
    if (image.value(settings.versionField()) == null) {
      return false;
    }
    return change.hasCompleteImages()
        || image.entries().entrySet().stream()
            .filter(field -> !isKey.test(field.getKey()) && !NodeNames.isReserved(field.getKey()))
            .anyMatch(field -> !isFiller(field.getValue()));
  }

  private static boolean isFiller(RecordFields.Entry entry) {
    Object value = entry.value();
    Schema schema = entry.schema();
    if (value == null || (schema != null && Objects.deepEquals(value, schema.defaultValue()))) {
      return true;
    }
    if (value instanceof Number number) { // Without a schema, 1 may be the column's default.
      return number.doubleValue() == 0 || (schema == null && number.doubleValue() == 1);
    }
    if (value instanceof String text) {
      return EMPTY_TEXT.matcher(text).matches();
    }
    RecordFields nested = RecordFields.of(value);
    return value.equals(false)
        || (value instanceof Date date && date.getTime() == 0)
        || (value instanceof byte[] bytes && isZero(ByteBuffer.wrap(bytes)))
        || (value instanceof ByteBuffer buffer && isZero(buffer))
        || (value instanceof Collection<?> items && items.isEmpty())
        || (nested != null && areFillers(nested.entries()));
  }

  private static boolean areFillers(Map<String, RecordFields.Entry> entries) {
    return entries.values().stream().allMatch(RecordVersions::isFiller);
  }

  private static boolean isZero(ByteBuffer bytes) {
    return bytes.equals(ByteBuffer.allocate(bytes.remaining()));
  }

  private @Nullable ObjectNode toJson(@Nullable RecordFields image, CollectionSchema shape) {
    String field = settings.versionField();
    RecordFields.Entry entry = image == null ? null : image.get(field);
    if (entry == null || entry.value() == null || !shape.has(field)) {
      return null;
    }
    ObjectNode version = JsonNodeFactory.instance.objectNode();
    version.set(field, fieldValues.toJson(field, entry, shape.require(field)));
    return version;
  }
}
