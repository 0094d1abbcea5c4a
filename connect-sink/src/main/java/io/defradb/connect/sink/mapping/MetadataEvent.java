package io.defradb.connect.sink.mapping;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of records that Debezium and this product's source write alongside change events. A
 * pattern of topics often includes them, and they must not become documents among a table's rows.
 */
enum MetadataEvent {
  SCHEMA_CHANGE("tableChanges", "databaseName"),
  SCHEMA_HISTORY("ddl", "source", "position"),
  TRANSACTION("event_count", "data_collections", "status", "id"),
  NOTIFICATION("additional_data", "aggregate_type", "type", "id"),
  CONFLICT("feedId", "docID", "kept", "lost"),
  COMMIT("feedId", "docID", "cid", "block"),
  /** The first field is in the key, and the second one is the whole value. */
  HEARTBEAT("serverName", "ts_ms");

  @SuppressWarnings("ImmutableEnumChecker") // Set.of returns an immutable set
  private final Set<String> fields;

  MetadataEvent(String... fields) {
    this.fields = Set.of(fields);
  }

  /** Returns the kind of a record; {@code null} if it may be a row. */
  static @Nullable MetadataEvent of(@Nullable Object key, RecordFields value) {
    Set<String> names = value.entries().keySet();
    if (names.size() == 1 && value.has("ts_ms")) {
      RecordFields keyFields = RecordFields.of(JsonTexts.structured(key));
      return keyFields != null && keyFields.has("serverName") ? HEARTBEAT : null;
    }
    for (MetadataEvent kind : values()) {
      if (kind != HEARTBEAT && names.containsAll(kind.fields)) {
        return kind;
      }
    }
    return null;
  }

  /** Returns whether a collection was declared for records of this kind. */
  boolean isStoredIn(@Nullable CollectionSchema shape) {
    return shape != null && shape.kinds().keySet().containsAll(fields);
  }
}
