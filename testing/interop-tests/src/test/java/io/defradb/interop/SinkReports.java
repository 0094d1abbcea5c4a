package io.defradb.interop;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the change events that a sink has written to its dead letter topic. */
final class SinkReports implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A rejected change event, without its schema, and the sink's reason. */
  record Report(JsonNode event, String reason) {
    boolean isTruncate() {
      return event.path("op").asText().equals("t");
    }

    JsonNode row() {
      return event.path("after");
    }
  }

  private final KafkaConsumer<String, String> consumer;
  private final TopicPartition partition;

  SinkReports(String broker, String topic) {
    consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                broker,
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                "50"),
            new StringDeserializer(),
            new StringDeserializer());
    partition = new TopicPartition(topic, 0);
    consumer.assign(List.of(partition));
  }

  /** Returns the reports that were stored since the last call. */
  List<Report> takeAll() throws IOException {
    List<Report> reports = new ArrayList<>();
    long end = consumer.endOffsets(List.of(partition)).get(partition);
    while (consumer.position(partition) < end) {
      for (ConsumerRecord<String, String> letter : consumer.poll(Duration.ofSeconds(1))) {
        byte[] reason = letter.headers().lastHeader("__connect.errors.exception.message").value();
        reports.add(
            new Report(
                JSON.readTree(String.valueOf(letter.value())).path("payload"),
                new String(reason, StandardCharsets.UTF_8)));
      }
    }
    return reports;
  }

  @Override
  public void close() {
    consumer.close();
  }
}
