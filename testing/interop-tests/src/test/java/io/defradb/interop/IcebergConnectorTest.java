package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.DefraClient;
import io.defradb.node.DefraNode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the Iceberg connector with the manual's sample, from a node to an S3 server. A worker that
 * is killed writes Avro to a JDBC catalog in PostgreSQL, and a second worker JSON to a REST
 * catalog. The long run has {@code -Diceberg.kills=20 -Diceberg.commits=1000}.
 */
@Tag("long")
class IcebergConnectorTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final TableIdentifier CUSTOMERS = TableIdentifier.of("lake", "customer");
  private static final TableIdentifier TYPES = TableIdentifier.of("lake", "typed");
  private static final TableIdentifier IN_REST = TableIdentifier.of("lake", "customers");
  private static final String TYPED_EVENT =
      """
      {"schema":{"type":"struct","fields":[{"field":"op","type":"string"},{"field":"ts_ms","type":"int64"},
        {"field":"source","name":"Source","type":"struct","fields":[
          {"field":"docID","type":"string"},{"field":"feedId","type":"string"},{"field":"seq","type":"int64"}]},
        {"field":"after","name":"Value","type":"struct","fields":[
          {"field":"amount","type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}},
          {"field":"day","type":"int32","name":"io.debezium.time.Date"},
          {"field":"at","type":"int64","name":"io.debezium.time.MicroTime"},
          {"field":"local","type":"int64","name":"io.debezium.time.MicroTimestamp"},
          {"field":"id","type":"string","name":"io.debezium.data.Uuid"}]}]},
       "payload":{"op":"c","ts_ms":1,"source":{"docID":"a","feedId":"f","seq":1},"after":{
         "amount":"A2s=","day":1,"at":1000001,"local":1000001,"id":"f79c3e09-677c-4bbd-a479-3f349cb785e7"}}}
      """;
  private static final Map<String, String> TYPED_ROW =
      Map.of(
          "_docID",
          "a",
          "amount",
          "8.75",
          "day",
          "1970-01-02",
          "at",
          "00:00:01.000001",
          "local",
          "1970-01-01T00:00:01.000001",
          "id",
          "f79c3e09-677c-4bbd-a479-3f349cb785e7");

  private final Random random = new Random(1);
  private final List<String> docIds = new ArrayList<>();
  private String fields = "_docID name state age score seen tags";
  private int created;
  @TempDir Path folder;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS) // twenty kills can take longer than the default
  void givenKillsAPatchAndAnErasure_whenTheTablesAreRead_thenThreeReadersEqualTheNode()
      throws Exception {
    IcebergReaders.assumeInstalled();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (var s3 = new SeaweedServer(place("s3"));
        var postgres = new PostgresServer(place("postgres"));
        DefraNode node = DefraNode.start(ChangeTopic.config(place("node")));
        var cluster = new ConnectTestCluster(place("kafka"));
        var avro = new AvroTopics(cluster)) {
      String url = "http://127.0.0.1:" + node.httpAddress().getPort();
      DefraClient client = DefraClient.connect(url);
      client.addSchema(
          "type Customer { name: String state: String age: Int score: Float seen: DateTime tags: [String] }");
      IntStream.range(0, 10).forEach(i -> change(client));
      cluster.start("avro", source(url, "defradb", avro.converters()));
      cluster.start("json", source(url, "json", Map.of()));
      sendTypedEvent(avro);
      postgres.create("lake").close();
      s3.createBuckets("lake", "tables");
      Map<String, String> jdbc = jdbcSink(s3, postgres);
      jdbc.putAll(avro.converters());
      Map<String, String> rest = restSink(s3);
      Catalog jdbcCatalog = IcebergSample.catalog(jdbc);
      Catalog restCatalog = IcebergSample.catalog(rest);
      jdbcCatalog.tableExists(CUSTOMERS);
      try (var worker =
          WorkerProcess.standalone(
              place("worker"),
              cluster.address(),
              WorkerProcess.JAVA,
              WorkerProcess.KAFKA,
              List.of(withSecretsInAFile(jdbc)))) {
        int kills = Integer.getInteger("iceberg.kills", 1);
        for (int kill = 0; kill < kills; kill++) {
          changeUntilCommits(client, jdbcCatalog, worker);
          worker.killAndRestart();
          if (kill == kills / 2) {
            cluster.start("rest", rest);
            client.patchSchema(
                "[{\"op\":\"add\",\"path\":\"/Customer/Fields/-\",\"value\":{\"Name\":\"city\",\"Kind\":\"String\"}}]");
            fields += " city";
          }
        }
        changeUntilCommit(client, jdbcCatalog, worker, Integer.getInteger("iceberg.commits", 0));
        assertBoundedMetadata(jdbcCatalog.loadTable(CUSTOMERS));
        client.graphql(
            "mutation { update_Customer(filter: {age: {_lt: 30}}, input: {city: \"Bonn\"}) { _docID } }",
            Map.of());
        String erasedName = eraseOne(client);
        IntStream.range(0, 5).forEach(i -> change(client));
        List<Map<String, String>> documents = documents(client);
        List<Table> tables = new ArrayList<>();
        eventually(() -> {
          worker.requireHealth();
          cluster.requireHealth("rest");
          assertThat(jdbcCatalog.tableExists(TYPES) && restCatalog.tableExists(IN_REST)).isTrue();
          tables.clear();
          tables.addAll(
              List.of(
                  jdbcCatalog.loadTable(CUSTOMERS),
                  restCatalog.loadTable(IN_REST),
                  jdbcCatalog.loadTable(TYPES)));
          for (int i = 0; i < 2; i++) {
            assertThat(tables.get(i).currentSnapshot()).isNotNull();
            assertThat(tables.get(i).currentSnapshot().summary().get("defradb.position"))
                .contains("\"purged\":1");
            assertThat(tables.get(i).properties().get("defradb.last-snapshot"))
                .contains(Long.toString(tables.get(i).currentSnapshot().snapshotId()));
            assertRows("Java", IcebergReaders.byJava(tables.get(i)), documents);
          }
          assertRows("Java", IcebergReaders.byJava(tables.get(2)), List.of(TYPED_ROW));
        });
        worker.close();
        cluster.delete("rest");
        tables.forEach(Table::refresh);

        var read = IcebergReaders.byPython(tables, s3, folder);
        for (int i = 0; i < tables.size(); i++) {
          for (String reader : List.of("PyIceberg", "DuckDB")) {
            assertRows(reader, read.get(i).get(reader), i < 2 ? documents : List.of(TYPED_ROW));
          }
        }
        for (Table table : tables.subList(0, 2)) {
          assertThat(IcebergReaders.inAllFiles(table, "name"))
              .contains(documents.get(0).get("name"))
              .doesNotContain(erasedName);
          System.out.printf(
              "%s after %d kills and %d documents: %s%n",
              table.name(), kills, documents.size(), table.currentSnapshot());
        }

        deleteUnreadRecords(client, cluster.address());
        worker.killAndRestart();
        await()
            .atMost(Duration.ofMinutes(3))
            .until(() -> worker.log().contains("but the topic has deleted the records before"));
        assertThat(worker.log()).doesNotContain(SeaweedServer.SECRET);
      } finally {
        ((Closeable) jdbcCatalog).close();
        ((Closeable) restCatalog).close();
      }
    }
  }

  /** Changes documents until the worker has committed a few times, and is probably at it again. */
  private void changeUntilCommits(DefraClient client, Catalog catalog, WorkerProcess worker) {
    changeUntilCommit(client, catalog, worker, lastCommit(catalog) + 2 + random.nextInt(4));
  }

  private void changeUntilCommit(
      DefraClient client, Catalog catalog, WorkerProcess worker, long goal) {
    for (long last = lastCommit(catalog); last < goal; last = lastCommit(catalog)) {
      long next = Math.min(goal, last + 100);
      eventually(() -> {
        worker.requireHealth();
        change(client);
        assertThat(lastCommit(catalog)).isGreaterThanOrEqualTo(next);
      });
    }
  }

  private static long lastCommit(Catalog catalog) {
    Snapshot snapshot =
        catalog.tableExists(CUSTOMERS) ? catalog.loadTable(CUSTOMERS).currentSnapshot() : null;
    return snapshot == null ? 0 : snapshot.sequenceNumber();
  }

  private static void assertBoundedMetadata(Table table) {
    List<FileInfo> files = new ArrayList<>();
    ((SupportsPrefixOperations) table.io())
        .listPrefix(table.location() + "/metadata/")
        .forEach(files::add);
    System.out.printf(
        "%d commits: %d snapshots, %d metadata files, %d bytes%n",
        table.currentSnapshot().sequenceNumber(),
        table.history().size(),
        files.size(),
        files.stream().mapToLong(FileInfo::size).sum());
    assertThat(table.history()).hasSizeLessThan(250);
    assertThat(files).hasSizeLessThan(2_000); // 4 per snapshot, and those of 100 collisions
  }

  /** Adds records to the topic, and deletes most of them as its retention would. */
  private void deleteUnreadRecords(DefraClient client, String broker) throws Exception {
    var partition = new TopicPartition("defradb.Customer", 0);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker))) {
      Callable<Long> end =
          () ->
              admin
                  .listOffsets(Map.of(partition, OffsetSpec.latest()))
                  .partitionResult(partition)
                  .get()
                  .offset();
      long deleted = end.call() + 5;
      eventually(() -> {
        change(client);
        assertThat(end.call()).isGreaterThan(deleted);
      });
      admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(deleted))).all().get();
    }
  }

  /** Creates documents, moves one to another partition of the table, and sometimes deletes one. */
  private void change(DefraClient client) {
    var mutation = new StringBuilder();
    if (docIds.size() > 5) {
      mutation.append(
          "u: update_Customer(docID: \"%s\", input: {state: \"%s\", age: %d}) { _docID }"
              .formatted(docIds.get(random.nextInt(docIds.size())), state(), random.nextInt(100)));
      if (random.nextInt(3) == 0) {
        mutation.append(
            "d: delete_Customer(docID: \"%s\") { _docID }"
                .formatted(docIds.remove(random.nextInt(docIds.size()))));
      }
    }
    String input =
        "{name: \"n%d\", state: \"%s\", age: %d, score: 1.5, seen: \"2026-01-02T03:04:05.123456Z\", tags: [\"ä\", null]}";
    mutation.append(
        ("c: create_Customer(input: [" + input + ", " + input + "]) { _docID }")
            .formatted(
                created++, state(), random.nextInt(100), created++, state(), random.nextInt(100)));
    try {
      docIds.addAll(
          client
              .graphql("mutation { " + mutation + " }", Map.of())
              .path("c")
              .findValuesAsText("_docID"));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private String state() {
    return random.nextBoolean() ? "north" : "south east";
  }

  private String eraseOne(DefraClient client) throws Exception {
    String docId = docIds.remove(0);
    String name =
        client
            .graphql("{ Customer(docID: \"" + docId + "\") { name } }", Map.of())
            .at("/Customer/0/name")
            .textValue();
    client.call(
        "POST",
        "/erasure/orders",
        JSON.writeValueAsBytes(Map.of("collection", "Customer", "docIDs", List.of(docId))));
    return name;
  }

  private List<Map<String, String>> documents(DefraClient client) throws InterruptedException {
    List<Map<String, String>> documents = new ArrayList<>();
    for (JsonNode document :
        client.graphql("{ Customer { " + fields + " } }", Map.of()).path("Customer")) {
      Map<String, String> row = new HashMap<>();
      document
          .properties()
          .forEach(field ->
              row.put(
                  field.getKey(),
                  String.valueOf(JSON.convertValue(field.getValue(), Object.class))));
      documents.add(row);
    }
    return documents;
  }

  private static void assertRows(
      String reader, List<Map<String, String>> rows, List<Map<String, String>> expected) {
    rows.forEach(row -> row.keySet().removeIf(column -> column.startsWith("__")));
    assertThat(rows).as(reader).containsExactlyInAnyOrderElementsOf(expected);
  }

  /** Awaits an assertion. A read fails if an erasure deletes its files meanwhile. */
  private static void eventually(ThrowingRunnable assertion) {
    await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(400))
        .ignoreExceptionsMatching(e -> !(e instanceof IllegalStateException))
        .untilAsserted(assertion);
  }

  private static Map<String, String> source(
      String url, String prefix, Map<String, String> converters) {
    Map<String, String> settings = new HashMap<>(converters);
    settings.put("connector.class", "io.defradb.connect.source.DefraSourceConnector");
    settings.put("defradb.url", url);
    settings.put("topic.prefix", prefix);
    settings.put("topic.creation.default.partitions", "3");
    settings.put("topic.creation.default.replication.factor", "1");
    settings.put("poll.interval.ms", "50");
    return settings;
  }

  private static void sendTypedEvent(AvroTopics avro) throws Exception {
    Schema key = SchemaBuilder.struct().name("Key").field("docID", Schema.STRING_SCHEMA).build();
    try (var json = new JsonConverter()) {
      json.configure(Map.of(), false);
      avro.write(
          "defradb.Typed",
          new SchemaAndValue(key, new Struct(key).put("docID", "a")),
          json.toConnectData("", TYPED_EVENT.getBytes(StandardCharsets.UTF_8)));
    }
  }

  private static Map<String, String> jdbcSink(SeaweedServer s3, PostgresServer postgres)
      throws IOException {
    Map<String, String> settings = IcebergSample.settings(s3, postgres);
    settings.put("iceberg.table.lake.customer.partition-by", "state, month(seen)");
    settings.put("iceberg.control.commit.interval-ms", "0");
    settings.put("consumer.override.session.timeout.ms", "6000");
    settings.put("consumer.override.heartbeat.interval.ms", "500");
    return settings;
  }

  private static Map<String, String> restSink(SeaweedServer s3) throws IOException {
    Map<String, String> settings = IcebergSample.withRestCatalog(s3);
    settings.put("topics.regex", "json\\.Customer");
    settings.put("iceberg.tables", IN_REST.toString());
    return settings;
  }

  private Map<String, String> withSecretsInAFile(Map<String, String> sink) throws IOException {
    Path file =
        Files.writeString(folder.resolve("lake.properties"), "secret=" + SeaweedServer.SECRET);
    Map<String, String> settings = new HashMap<>(sink);
    settings.put("iceberg.catalog.s3.secret-access-key", "${file:" + file + ":secret}");
    return settings;
  }

  private Path place(String name) throws IOException {
    return Files.createDirectory(folder.resolve(name));
  }
}
