package io.defradb.interop;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import io.defradb.testing.StubRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.Converter;

/** Writes and reads topics of one partition with the Avro converter of a worker. */
final class AvroTopics implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final StubRegistry registry = new StubRegistry();
  private final JsonConverter printer = new JsonConverter();
  private final ConnectTestCluster cluster;
  private final Converter keys;
  private final Converter values;

  /** A record as JSON. The value of a tombstone is a JSON null. */
  record Event(JsonNode key, JsonNode value) {}

  AvroTopics(ConnectTestCluster cluster) throws IOException, ClassNotFoundException {
    this.cluster = cluster;
    keys = cluster.converter(converters(), true);
    values = cluster.converter(converters(), false);
    printer.configure(Map.of("schemas.enable", false, "decimal.format", "numeric"), false);
  }

  /** Returns the settings with which a connector uses the same registry. */
  Map<String, String> converters() {
    return registry.avroConverters();
  }

  void write(String topic, SchemaAndValue key, SchemaAndValue value) throws Exception {
    var bytes = new ByteArraySerializer();
    Headers headers = new RecordHeaders();
    var record =
        new ProducerRecord<>(
            topic,
            0,
            keys.fromConnectData(topic, headers, key.schema(), key.value()),
            values.fromConnectData(topic, headers, value.schema(), value.value()),
            headers);
    try (var producer = new KafkaProducer<>(client(), bytes, bytes)) {
      producer.send(record).get();
    }
  }

  /** Returns the records from the beginning, once there are enough. Fails with the connector. */
  List<Event> read(String connector, String topic, int count) {
    var bytes = new ByteArrayDeserializer();
    List<Event> events = new ArrayList<>();
    try (var consumer = new KafkaConsumer<>(client(), bytes, bytes)) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      consumer.seekToBeginning(consumer.assignment());
      await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(2))
          .until(() -> {
            cluster.requireHealth(connector);
            for (var record : consumer.poll(Duration.ofMillis(100))) {
              events.add(
                  new Event(
                      print(keys.toConnectData(topic, record.headers(), record.key())),
                      print(values.toConnectData(topic, record.headers(), record.value()))));
            }
            return events.size() >= count;
          });
    }
    return events;
  }

  private JsonNode print(SchemaAndValue data) throws IOException {
    return data.value() == null
        ? NullNode.instance
        : JSON.readTree(printer.fromConnectData("", data.schema(), data.value()));
  }

  private Map<String, Object> client() {
    return Map.of("bootstrap.servers", cluster.address());
  }

  @Override
  public void close() {
    printer.close();
    registry.close();
  }
}
