package io.defradb.connect.sink.write;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the size in bytes of a Kafka record as JSON, so that the sink can limit its batches and
 * buffers. Its other forms in memory take about as much.
 */
final class RecordSize {
  /** An operation without its values. */
  private static final int RECORD = 128;

  /** A number, a boolean, a null, or the overhead of any other value. */
  private static final int PLAIN = 8;

  private RecordSize() {}

  static long of(SinkRecord record) {
    return RECORD + of(record.key()) + of(record.value());
  }

  private static long of(@Nullable Object value) {
    if (value instanceof Number) {
      return PLAIN;
    }
    if (value instanceof CharSequence text) {
      return PLAIN + text.length();
    }
    if (value instanceof byte[] binary) {
      return PLAIN + 2L * binary.length; // hexadecimal
    }
    if (value instanceof ByteBuffer buffer) {
      return PLAIN + 2L * buffer.remaining();
    }
    long bytes = PLAIN;
    if (value instanceof Struct struct) {
      for (Field field : struct.schema().fields()) {
        bytes += field.name().length() + of(struct.get(field));
      }
    } else if (value instanceof Map<?, ?> map) {
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        bytes += of(entry.getKey()) + of(entry.getValue());
      }
    } else if (value instanceof List<?> list) {
      for (Object item : list) {
        bytes += of(item);
      }
    }
    return bytes;
  }
}
