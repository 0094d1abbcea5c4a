package io.defradb.simulation.worker;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;

/** Writes records to the broker through Connect's JSON and header converters. */
final class Producer {
  private final Broker broker;
  private final JsonConverter keys = new JsonConverter();
  private final JsonConverter values = new JsonConverter();
  private final HeaderConverter headers = new SimpleHeaderConverter();
  private final Set<TopicPartition> inTransaction = new HashSet<>();

  Producer(Broker broker) {
    this.broker = broker;
    keys.configure(Map.of(), true);
    values.configure(Map.of(), false);
  }

  /** Appends a record and returns it. A record of an aborted transaction only takes an offset. */
  SinkRecord send(SourceRecord record, boolean isAborted) {
    Topic topic = broker.topic(record.topic());
    byte[] keyBytes = keys.fromConnectData(topic.name, record.keySchema(), record.key());
    int partition = Utils.toPositive(Utils.murmur2(keyBytes)) % topic.countPartitions();
    SchemaAndValue key = keys.toConnectData(topic.name, keyBytes);
    SchemaAndValue value =
        values.toConnectData(
            topic.name, values.fromConnectData(topic.name, record.valueSchema(), record.value()));
    var received =
        new SinkRecord(
            topic.name,
            partition,
            key.schema(),
            key.value(),
            value.schema(),
            value.value(),
            topic.takeOffset(partition),
            record.timestamp(),
            TimestampType.CREATE_TIME);
    for (Header header : record.headers()) {
      byte[] bytes =
          headers.fromConnectHeader(topic.name, header.key(), header.schema(), header.value());
      received
          .headers()
          .add(header.key(), headers.toConnectHeader(topic.name, header.key(), bytes));
    }
    inTransaction.add(new TopicPartition(topic.name, partition));
    if (isAborted) {
      topic.noteAbortedRecord();
    } else {
      topic.add(received);
    }
    return received;
  }

  /** Writes a marker to each partition that has got records since the last marker. */
  void endTransaction() {
    inTransaction.forEach(it -> broker.topic(it.topic()).takeOffset(it.partition()));
    inTransaction.clear();
  }
}
