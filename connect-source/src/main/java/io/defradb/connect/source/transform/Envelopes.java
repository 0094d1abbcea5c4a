package io.defradb.connect.source.transform;

import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes Kafka record values that are Debezium-style change event envelopes, with or without a
 * schema, for the Connect transforms.
 */
final class Envelopes {
  private Envelopes() {}

  /** Returns the event's members; {@code null} if the value is not an event. */
  static @Nullable RecordValueAccessor of(Object value) {
    return isOne(value) ? RecordValueAccessor.of(value) : null;
  }

  private static boolean isOne(Object value) {
    if (value instanceof Struct struct) {
      String name = struct.schema().name();
      return name != null && name.endsWith(".Envelope");
    }
    return value instanceof Map<?, ?> map
        && map.containsKey("op")
        && map.containsKey("source")
        && (map.containsKey("after") || map.containsKey("before"));
  }
}
