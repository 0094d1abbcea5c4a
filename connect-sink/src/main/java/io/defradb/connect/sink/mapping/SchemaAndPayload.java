package io.defradb.connect.sink.mapping;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects and rejects Kafka records that reach the sink still wrapped in the JSON converter's
 * {@code {"schema":…,"payload":…}} envelope. The converter writes and reads this format with {@code
 * schemas.enable=true}. Without this setting, the two members would become fields.
 */
final class SchemaAndPayload {
  private SchemaAndPayload() {}

  /**
   * Rejects a key or value in this format.
   *
   * @param value as the converter returned it, parsed if it was JSON text
   * @param part the record's {@code key} or {@code value}
   * @throws UnmappableRecordException if the converter's settings do not match the record
   */
  static void refuse(@Nullable Object value, String part) {
    if (isOne(value)) {
      throw new UnmappableRecordException(
          "the record's "
              + part
              + " contains its schema: set "
              + part
              + ".converter.schemas.enable=true, with org.apache.kafka.connect.json.JsonConverter");
    }
  }

  static boolean isOne(@Nullable Object value) {
    return value instanceof Map<?, ?> map
        && map.size() == 2
        && map.containsKey("schema")
        && map.containsKey("payload")
        && isSchema(map.get("schema"));
  }

  /** Returns whether a member is a schema; it is null for a schemaless value. */
  private static boolean isSchema(@Nullable Object schema) {
    return schema == null || schema instanceof Map<?, ?> map && map.get("type") instanceof String;
  }
}
