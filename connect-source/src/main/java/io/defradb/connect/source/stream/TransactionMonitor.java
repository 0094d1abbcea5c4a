package io.defradb.connect.source.stream;

import io.defradb.client.Change;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.DocumentChange;
import io.defradb.connect.source.settings.SourceSettings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Provides Debezium-style transaction metadata for the Kafka source: numbers the change events of
 * each database transaction, and can write BEGIN and END records to a separate topic. These records
 * contain the offset that was reached without them, so that they never change it. For one thread.
 */
final class TransactionMonitor {
  private static final Schema KEY =
      SchemaBuilder.struct()
          .name("io.defradb.connector.TransactionKey")
          .version(1)
          .field("id", Schema.STRING_SCHEMA)
          .build();
  private static final Schema COUNT =
      SchemaBuilder.struct()
          .name("event.collection")
          .version(1)
          .field("data_collection", Schema.STRING_SCHEMA)
          .field("event_count", Schema.INT64_SCHEMA)
          .build();
  private static final Schema VALUE =
      SchemaBuilder.struct()
          .name("io.defradb.connector.TransactionValue")
          .version(1)
          .field("status", Schema.STRING_SCHEMA)
          .field("id", Schema.STRING_SCHEMA)
          .field("event_count", Schema.OPTIONAL_INT64_SCHEMA)
          .field("data_collections", SchemaBuilder.array(COUNT).optional().build())
          .field("ts_ms", Schema.INT64_SCHEMA)
          .build();

  private final String topic;
  private final Map<String, Integer> counts = new LinkedHashMap<>();
  private int total;
  private @Nullable String id;
  private long millis;

  TransactionMonitor(SourceSettings settings) {
    this.topic = settings.hasTransactionEvents() ? settings.topics().transactionTopic() : "";
  }

  /**
   * Counts an event of the transaction, even if it was sent before a restart, and returns it with
   * its numbers.
   */
  DocumentChange count(SourcePartition sourcePartition, DocumentChange change) {
    total++;
    return change.withOrder(counts.merge(sourcePartition.collection(), 1, Integer::sum), total);
  }

  /**
   * @param reached the partition's offset before the event
   */
  void beforeEvent(
      SourcePartition sourcePartition,
      String feedId,
      DocumentChange change,
      SourceOffset reached,
      List<SourceRecord> records) {
    if (id == null && !topic.isEmpty()) {
      Change<?> entry = change.last();
      id = feedId + ":" + entry.place().id();
      Instant time = entry.time();
      millis = time == null ? 0 : time.toEpochMilli();
      records.add(
          record(sourcePartition.toPartition(), reached.toMap(), new Struct(VALUE), "BEGIN"));
    }
  }

  /** Ends a transaction after all its events. */
  void end(List<SourceRecord> records) {
    if (id == null) {
      forget();
      return;
    }
    List<Struct> collections = new ArrayList<>();
    counts.forEach((name, count) ->
        collections.add(
            new Struct(COUNT).put("data_collection", name).put("event_count", (long) count)));
    Struct value =
        new Struct(VALUE).put("event_count", (long) total).put("data_collections", collections);
    SourceRecord last = records.get(records.size() - 1);
    records.add(record(last.sourcePartition(), last.sourceOffset(), value, "END"));
    forget();
  }

  /** Discards a transaction that sends no event, or not yet. */
  void forget() {
    counts.clear();
    total = 0;
    id = null;
  }

  private SourceRecord record(
      Map<String, ?> partition, Map<String, ?> offset, Struct value, String status) {
    value.put("status", status).put("id", id).put("ts_ms", millis);
    Struct key = new Struct(KEY).put("id", id);
    return new SourceRecord(
        partition, offset, topic, null, KEY, key, VALUE, value, System.currentTimeMillis());
  }
}
