package io.defradb.lake;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/** Creates and parses the records of the source connector. */
final class Records {
  private static final ObjectMapper JSON = new ObjectMapper();

  private Records() {}

  /** Parses a record as the first one of its collection. */
  static @Nullable Change change(ConsumerRecord<byte[], byte[]> record) {
    return Change.of(record, JSON, columns());
  }

  static FieldColumns columns() {
    return new FieldColumns("User", List.of(), Map.of(), Set.of());
  }

  /**
   * Returns a record. {@code headers} are names without their prefix, each followed by its value.
   */
  static ConsumerRecord<byte[], byte[]> record(
      String topic,
      int partition,
      long offset,
      long millis,
      String key,
      @Nullable String value,
      String... headers) {
    var all = new RecordHeaders();
    for (int i = 0; i < headers.length; i += 2) {
      all.add("defradb." + headers[i], headers[i + 1].getBytes(UTF_8));
    }
    return new ConsumerRecord<>(
        topic,
        partition,
        offset,
        millis,
        TimestampType.CREATE_TIME,
        0,
        0,
        key.getBytes(UTF_8),
        value == null ? null : value.getBytes(UTF_8),
        all,
        Optional.empty());
  }
}
