package io.defradb.connect.sink.write;

import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Computes a fingerprint of the last Kafka record written from a partition, which the node stores
 * so that the sink can detect a recreated topic. It identifies the record when nothing else shows
 * whether the topic is still the same.
 *
 * <pre>
 * {@code <timestamp in epoch milliseconds, or -> <SHA-256 of key and value, 32 hexadecimal digits>}
 * </pre>
 *
 * <p>If both digests have a timestamp, only that is compared: transforms and converters may change
 * between two runs, and with them the content.
 */
final class RecordDigest {
  private static final String NO_TIME = "-";
  private static final int CONTENT_CHARS = 32;

  private RecordDigest() {}

  static String of(SinkRecord record) {
    String time = record.timestamp() == null ? NO_TIME : String.valueOf(record.timestamp());
    MessageDigest content = Sha256.newDigest();
    add(content, record.key());
    add(content, record.value());
    return time + " " + HexFormat.of().formatHex(content.digest()).substring(0, CONTENT_CHARS);
  }

  /** Returns whether two digests can belong to the same record. An empty one matches all. */
  static boolean agree(String stored, String delivered) {
    if (stored.isEmpty() || delivered.isEmpty()) {
      return true;
    }
    String storedTime = time(stored);
    String deliveredTime = time(delivered);
    return storedTime.equals(NO_TIME) || deliveredTime.equals(NO_TIME)
        ? content(stored).equals(content(delivered))
        : storedTime.equals(deliveredTime);
  }

  /** Returns the timestamp of a digest's record, if it has one. */
  static OptionalLong millis(String digest) {
    String time = time(digest);
    return time.matches("\\d{1,18}") ? OptionalLong.of(Long.parseLong(time)) : OptionalLong.empty();
  }

  private static String time(String digest) {
    return digest.substring(0, Math.max(0, digest.indexOf(' ')));
  }

  private static String content(String digest) {
    return digest.substring(digest.indexOf(' ') + 1);
  }

  /**
   * Adds a value with a prefix for its type, so that different structures never have the same
   * digest.
   */
  private static void add(MessageDigest digest, @Nullable Object value) {
    if (value instanceof Struct struct) {
      digest.update((byte) '{');
      for (Field field : struct.schema().fields()) {
        add(digest, field.name());
        add(digest, struct.get(field));
      }
      digest.update((byte) '}');
    } else if (value instanceof Map<?, ?> map) {
      Map<String, Object> sorted = new TreeMap<>();
      map.forEach((key, item) -> sorted.put(String.valueOf(key), item));
      digest.update((byte) '{');
      sorted.forEach((key, item) -> {
        add(digest, key);
        add(digest, item);
      });
      digest.update((byte) '}');
    } else if (value instanceof List<?> list) {
      digest.update((byte) '[');
      list.forEach(item -> add(digest, item));
      digest.update((byte) ']');
    } else if (value instanceof byte[] bytes) {
      digest.update((byte) 'b');
      digest.update(bytes);
    } else if (value instanceof ByteBuffer buffer) {
      digest.update((byte) 'b');
      digest.update(buffer.duplicate());
    } else {
      digest.update((byte) (value == null ? 'n' : 's'));
      digest.update(String.valueOf(value).getBytes(StandardCharsets.UTF_8));
    }
    digest.update((byte) 0);
  }
}
