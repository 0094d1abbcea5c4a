package io.defradb.connect.source;

import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.UnsafeSettings;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Creates the Kafka source's heartbeat records, which advance the stored offset of an idle
 * collection so that its change feed position does not expire. They contain only the source
 * partition's offset.
 */
final class Heartbeats {
  private static final Schema KEY =
      SchemaBuilder.struct()
          .name("io.defradb.connector.HeartbeatKey")
          .field("serverName", Schema.STRING_SCHEMA)
          .build();
  private static final Schema VALUE =
      SchemaBuilder.struct()
          .name("io.defradb.connector.Heartbeat")
          .field("ts_ms", Schema.INT64_SCHEMA)
          .build();

  private final SourceSettings settings;
  private final Clock clock;
  private final Map<SourcePartition, Instant> sent = new HashMap<>();

  Heartbeats(SourceSettings settings, Clock clock) {
    this.settings = settings;
    this.clock = clock;
  }

  static boolean isHeartbeat(SourceRecord record) {
    return VALUE.equals(record.valueSchema());
  }

  /** Returns the records whose interval has elapsed. */
  List<SourceRecord> due(Map<SourcePartition, SourceOffset.Streaming> offsets) {
    List<SourceRecord> records = new ArrayList<>();
    if (settings.heartbeat().isZero()) {
      return records;
    }
    Instant now = clock.instant();
    offsets.forEach((sourcePartition, offset) -> {
      Instant last = sent.computeIfAbsent(sourcePartition, key -> now);
      if (last.plus(settings.heartbeat()).isAfter(now)) {
        return;
      }
      sent.put(sourcePartition, now);
      records.add(record(sourcePartition, offset));
    });
    return records;
  }

  SourceRecord record(SourcePartition sourcePartition, SourceOffset offset) {
    Optional<String> fault = UnsafeSettings.findHeartbeatFault(settings);
    if (fault.isPresent()) {
      throw new ConnectException(
          "Only a heartbeat can store the offset of " + sourcePartition + ", but " + fault.get());
    }
    return new SourceRecord(
        sourcePartition.toPartition(),
        offset.toMap(),
        settings.topics().heartbeatTopic(),
        null,
        KEY,
        new Struct(KEY).put("serverName", settings.topicPrefix()),
        VALUE,
        new Struct(VALUE).put("ts_ms", clock.millis()),
        System.currentTimeMillis());
  }
}
