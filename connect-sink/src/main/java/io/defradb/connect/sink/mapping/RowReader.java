package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.sink.settings.SinkSettings;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Derives the {@link Row} of a record: its table, absent columns and former key. Immutable. */
final class RowReader {
  private final SinkSettings settings;
  private final KeyReader keys;
  private final FieldSelection selection;
  private final FormerKeys formerKeys;

  RowReader(SinkSettings settings, KeyReader keys, FieldSelection selection) {
    this.settings = settings;
    this.keys = keys;
    this.selection = selection;
    this.formerKeys = new FormerKeys(settings);
  }

  /**
   * Describes the row of a record with a business key.
   *
   * @param key the converted {@code keyFields}
   */
  Row describe(
      ParsedRecord parsed, RecordFields keyFields, ObjectNode key, CollectionSchema shape) {
    Change change = parsed.change();
    boolean isFlattened = change.envelope() == null;
    String table =
        change.isDelete() ? "" : isFlattened ? flattenedTable(parsed.record()) : change.table();
    Set<String> missing = table.isEmpty() ? new TreeSet<>() : absentFields(parsed, shape);
    missing.removeAll(settings.renamedFields().keySet()); // the column exists under another name
    ObjectNode replaced = settings.isDeleteEnabled() ? replacedKey(parsed, shape) : null;
    return new Row(
        settings.isShared() ? "" : KeyReader.format(keyFields, shape),
        parsed.owner(),
        table,
        missing,
        isFlattened && !missing.isEmpty(), // a transform may have removed fields
        parsed.unchanged(),
        replaced == null ? keyOfUnchanged(parsed, keyFields, key, shape) : replaced,
        replaced != null);
  }

  /**
   * Returns the table of a row that Debezium's ExtractNewRecordState has taken out of its envelope,
   * by the names of its schemas; empty for other records. A header with a list usually names
   * unchanged fields that the transform has removed.
   */
  private static String flattenedTable(SinkRecord record) {
    String key = record.keySchema() == null ? null : record.keySchema().name();
    String value = record.valueSchema() == null ? null : record.valueSchema().name();
    if (key == null
        || value == null
        || !key.endsWith(".Key")
        || !value.endsWith(".Value")
        || KeyReader.isOfNode(record)) {
      return "";
    }
    for (Header header : record.headers()) {
      if (header.value() instanceof List<?>) {
        return "";
      }
    }
    return value.substring(0, value.lastIndexOf('.'));
  }

  /** Returns the former key if an update has changed it without a delete event; otherwise null. */
  @Nullable ObjectNode replacedKey(ParsedRecord parsed, CollectionSchema shape) {
    RecordFields key = parsed.keyFields();
    RecordFields fields = key == null ? null : formerKeys.inBeforeImage(parsed.change(), key);
    if (key == null || fields == null) {
      return null;
    }
    ObjectNode former = keys.toJson(fields, shape);
    return former.equals(keys.toJson(key, shape)) ? null : former;
  }

  /**
   * Returns the key whose deleted document has the values that the record omits, or null. That is
   * the record's own key if a source repeats an update after the row's delete.
   */
  private @Nullable ObjectNode keyOfUnchanged(
      ParsedRecord parsed, RecordFields keyFields, ObjectNode key, CollectionSchema shape) {
    if (parsed.unchanged().isEmpty()) {
      return null;
    }
    RecordFields former = formerKeys.inHeader(parsed.record(), keyFields);
    if (former != null) {
      return settings.isDeleteEnabled() ? keys.toJson(former, shape) : null;
    }
    return parsed.change().isInsert() ? null : key;
  }

  /**
   * Returns the collection's fields that a record lacks, except counters, fields that this sink
   * does not write and those that the node generates. The caller may change the set.
   */
  Set<String> absentFields(ParsedRecord parsed, CollectionSchema shape) {
    Set<String> absent = new TreeSet<>();
    for (String name : shape.kinds().keySet()) {
      boolean isNodes = name.equals(CollectionSchema.GENERATION) && shape.hasGenerations();
      if (!parsed.has(name)
          && !isNodes
          && !isRelationGiven(parsed.change().fields(), name)
          && !shape.counters().contains(name)
          && !shape.generated().contains(name)
          && selection.isCleared(parsed.record(), name, shape)) {
        absent.add(name);
      }
    }
    return absent;
  }

  private boolean isRelationGiven(@Nullable RecordFields fields, String name) {
    return fields != null
        && settings.relationKeys().stream()
            .anyMatch(key -> name.equals(key.relation() + "_id") && fields.has(key.recordField()));
  }
}
