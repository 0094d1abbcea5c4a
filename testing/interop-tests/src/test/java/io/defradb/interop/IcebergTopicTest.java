package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.client.DefraClient;
import io.defradb.node.DefraNode;
import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Iceberg connector meets the accidents that only a real broker can show. */
@Tag("long")
class IcebergTopicTest {
  private static final String TOPIC = "shop.Item";
  private static final String SINK = "lake";

  private final Map<String, String> sink = new HashMap<>();
  private ConnectTestCluster cluster;
  private DefraClient client;
  private Catalog catalog;

  @Test
  void givenATruncationANewTopicAndAnOutage_thenTheTableFollowsOrItsTaskSaysWhy(
      @TempDir Path folder) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (var postgres = new PostgresServer(Files.createDirectory(folder.resolve("postgres")));
        DefraNode node =
            DefraNode.start(ChangeTopic.config(Files.createDirectory(folder.resolve("node"))));
        var kafka = new ConnectTestCluster(Files.createDirectory(folder.resolve("kafka")));
        Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
      cluster = kafka;
      String url = "http://127.0.0.1:" + node.httpAddress().getPort();
      client = DefraClient.connect(url);
      client.addSchema("type Item { n: Int }");
      postgres.create("lake").close();
      try (Closeable unused = openLake(postgres, folder.resolve("tables"))) {
        admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1))).all().get();
        create(1, 2, 3);
        cluster.start("source", source(url));
        cluster.start(SINK, sink);
        awaitRows("1", "2", "3");

        abortTransaction();
        client.call("POST", "/collections/Item/truncate?force=true", null);
        create(4);
        awaitRows("4");

        cluster.delete(SINK);
        cluster.delete("source");
        recreateAsCompacted(admin);
        create(5);
        cluster.start("source", source(url));
        cluster.start(SINK, sink);
        awaitFailure("it was created again");
        restartAcceptingLoss(true);
        awaitRows("4", "5");

        cluster.delete(SINK);
        abortTransaction();
        create(6);
        restartAcceptingLoss(false);
        awaitFailure("deletes and erasures may have expired unread");
        restartAcceptingLoss(true);
        awaitRows("4", "5", "6");
        cluster.delete(SINK);
      }
    }
  }

  private Closeable openLake(PostgresServer postgres, Path warehouse) {
    Map<String, String> properties =
        Map.of(
            "type",
            "jdbc",
            "uri",
            "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/lake",
            "jdbc.user",
            "postgres",
            "warehouse",
            warehouse.toUri().toString());
    properties.forEach((name, value) -> sink.put("iceberg.catalog." + name, value));
    sink.put("connector.class", "io.defradb.connect.iceberg.DefraIcebergSinkConnector");
    sink.put("topics", TOPIC);
    sink.put("consumer.override.isolation.level", "read_committed");
    sink.put("iceberg.tables", "lake.items");
    sink.put("iceberg.tables.max-sweep-percent", "100");
    sink.put("iceberg.control.commit.interval-ms", "0");
    sink.put("iceberg.kafka.bootstrap.servers", cluster.address());
    catalog =
        CatalogUtil.buildIcebergCatalog(
            "iceberg", properties, new org.apache.hadoop.conf.Configuration());
    catalog.tableExists(TableIdentifier.parse("lake.items"));
    return (Closeable) catalog;
  }

  private static Map<String, String> source(String url) {
    return Map.of(
        "connector.class", "io.defradb.connect.source.DefraSourceConnector",
        "defradb.url", url,
        "topic.prefix", "shop",
        "collection.include.list", "Item",
        "topic.creation.default.partitions", "1",
        "topic.creation.default.replication.factor", "1");
  }

  private void create(int... numbers) throws InterruptedException {
    for (int n : numbers) {
      client.graphql("mutation { create_Item(input: {n: " + n + "}) { n } }", Map.of());
    }
  }

  /** Leaves offsets without a record at the end of each partition. */
  private void abortTransaction() {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.address(), "transactional.id", "aborting");
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer
          .partitionsFor(TOPIC)
          .forEach(it -> producer.send(new ProducerRecord<>(TOPIC, it.partition(), "key", "")));
      producer.flush();
      producer.abortTransaction();
    }
  }

  private void recreateAsCompacted(Admin admin) throws Exception {
    admin.deleteTopics(List.of(TOPIC)).all().get();
    var topic =
        new NewTopic(TOPIC, 1, (short) 1)
            .configs(Map.of("cleanup.policy", "compact", "delete.retention.ms", "1"));
    eventually(() -> admin.createTopics(List.of(topic)).all().get());
  }

  private void restartAcceptingLoss(boolean isAccepted) throws Exception {
    sink.put("iceberg.fail-on-data-loss", Boolean.toString(!isAccepted));
    cluster.start(SINK, sink);
  }

  private void awaitRows(String... numbers) {
    eventually(() ->
        assertThat(IcebergReaders.byJava(catalog.loadTable(TableIdentifier.parse("lake.items"))))
            .map(row -> row.get("n"))
            .containsExactlyInAnyOrder(numbers));
  }

  private void awaitFailure(String cause) {
    eventually(
        () -> assertThatThrownBy(() -> cluster.requireHealth(SINK)).hasMessageContaining(cause));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(assertion);
  }
}
