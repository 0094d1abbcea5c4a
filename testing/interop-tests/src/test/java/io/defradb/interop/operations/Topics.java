package io.defradb.interop.operations;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Administers and inspects the topics of the source. */
final class Topics implements AutoCloseable {
  private static final String SIGNALS = "defradb-signal";

  private final Map<String, Object> access;
  private final Admin admin;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private int signals;

  Topics(String broker) {
    access = Map.of("bootstrap.servers", broker);
    admin = Admin.create(access);
    consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", broker,
                "isolation.level", "read_committed",
                "allow.auto.create.topics", "false",
                "fetch.max.wait.ms", "10"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
  }

  void createSignalTopic() throws Exception {
    create(SIGNALS, 1);
  }

  /** Has the source send an incremental snapshot. */
  void signalSnapshot(Dataset dataset) throws Exception {
    String signal =
        "{\"id\": \"%d\", \"type\": \"execute-snapshot\", \"data\": {\"data-collections\": [\"%s\"]}}"
            .formatted(++signals, dataset.collection);
    try (var producer =
        new KafkaProducer<>(access, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(SIGNALS, "defradb", signal)).get();
    }
  }

  void addPartition(Dataset dataset) throws Exception {
    int count = describe(dataset).partitions().size();
    admin
        .createPartitions(Map.of(dataset.topic(), NewPartitions.increaseTo(count + 1)))
        .all()
        .get();
  }

  void createAgain(Dataset dataset, int partitions) throws Exception {
    admin.deleteTopics(List.of(dataset.topic())).all().get();
    create(dataset.topic(), partitions);
  }

  /** Asserts that a table with this position has every committed record of its topic. */
  void assertRead(Dataset dataset, JsonNode position) throws Exception {
    TopicDescription topic = describe(dataset);
    assertThat(position.path("topicId").asText())
        .as("the ID of %s", topic.name())
        .isEqualTo(topic.topicId().toString());
    List<TopicPartition> partitions =
        topic.partitions().stream()
            .map(it -> new TopicPartition(topic.name(), it.partition()))
            .toList();
    consumer.assign(partitions);
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    partitions.forEach(it -> consumer.seek(it, position.at("/offsets/" + it.partition()).asLong()));
    // The offsets after the last record can belong to markers and to aborted transactions.
    for (int polls = 0;
        ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue());
        polls++) {
      assertThat(polls).as("polls of %s", topic.name()).isLessThan(100);
      assertThat(consumer.poll(Duration.ofMillis(20)).count())
          .as("unread records of %s", topic.name())
          .isZero();
    }
  }

  private TopicDescription describe(Dataset dataset) throws Exception {
    return requireNonNull(
        admin.describeTopics(List.of(dataset.topic())).allTopicNames().get().get(dataset.topic()));
  }

  /** Creates a topic, unless a request of a producer has just done that. */
  private void create(String topic, int partitions) throws Exception {
    try {
      admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all().get();
    } catch (ExecutionException e) {
      assertThat(e).hasCauseInstanceOf(TopicExistsException.class);
    }
  }

  @Override
  public void close() {
    consumer.close();
    admin.close();
  }
}
