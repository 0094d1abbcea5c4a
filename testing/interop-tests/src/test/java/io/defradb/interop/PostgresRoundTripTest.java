package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.interop.SinkReports.Report;
import io.defradb.node.DefraNode;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Changes a table in PostgreSQL at random, and compares it with its copy at the end of this chain:
 * Debezium, the sink, a node, the source, Debezium's JDBC sink. The connectors run the samples of
 * {@code config/connect}, with other ports and with a number in the table's name. After a column is
 * renamed, the sink gets the {@code field.rename} that its dead letters ask for.
 *
 * <p>{@code -Droundtrip.seeds} sets the number of tables, {@code -Droundtrip.operations} the
 * statements for each, and {@code -Droundtrip.first} the first seed.
 */
@Tag("slow")
class PostgresRoundTripTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int OPERATIONS = Integer.getInteger("roundtrip.operations", 200);
  private static final int OPERATIONS_PER_COMPARISON = 100;
  private static final int OPERATIONS_PER_RENAME = 1000;
  private static final int OPERATIONS_BEFORE_SNAPSHOT = 30;

  @TempDir static Path folder;
  @TempDir static Path postgresFolder;

  private static PostgresServer postgres;
  private static Connection inventory;
  private static Connection replica;
  private static DefraNode node;
  private static DefraClient client;
  private static ConnectTestCluster cluster;

  private final List<String> connectors = new ArrayList<>();

  /** A row of a {@link RandomTable} or of its copy, with normalized values by column. */
  private record Row(int origin, Map<String, String> values) {}

  @BeforeAll
  static void startServers() throws Exception {
    postgres = new PostgresServer(postgresFolder);
    inventory = postgres.create("inventory");
    replica = postgres.create("replica");
    PostgresServer.execute(inventory, ColumnType.DEFINITIONS);
    node = DefraNode.start(ChangeTopic.config(Files.createDirectory(folder.resolve("node"))));
    client = new DefraClient(ClientSettings.anonymous(nodeUrl()));
    cluster = new ConnectTestCluster(folder);
  }

  @AfterAll
  static void stopServers() throws Exception {
    for (AutoCloseable part : new AutoCloseable[] {cluster, node, inventory, replica, postgres}) {
      if (part != null) {
        part.close();
      }
    }
  }

  @AfterEach
  void stopConnectors() throws Exception {
    for (String connector : connectors) {
      cluster.delete(connector);
    }
    await()
        .atMost(PATIENCE)
        .until(
            () -> select(inventory, "SELECT 1 FROM pg_replication_slots WHERE active").isEmpty());
    select(inventory, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
  }

  static LongStream seeds() {
    long first = Long.getLong("roundtrip.first", 1);
    return LongStream.range(first, first + Integer.getInteger("roundtrip.seeds", 1));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void givenRandomChangesOfATable_whenCopiedThroughANode_thenTheSinkReportedEveryDifference(
      long seed) throws Exception {
    String name = "customer" + seed + "s";
    var table = new RandomTable(inventory, name, seed);
    table.change(OPERATIONS_BEFORE_SNAPSHOT);
    table.mark();
    start(sample("debezium-postgres", seed));
    Map<String, String> sink = sample("debezium-sink", seed);
    start(sink);
    awaitWhileHealthy(
        () ->
            client
                .call("GET", "/collections", null)
                .findValuesAsText("Name")
                .contains("Customer" + seed));
    start(sample("customers-source", seed));
    start(sample("debezium-jdbc", seed));
    List<String> errors = new ArrayList<>();
    try (var reports =
        new SinkReports(cluster.address(), sink.get("errors.deadletterqueue.topic.name"))) {
      for (int done = 0; done < OPERATIONS; done += OPERATIONS_PER_COMPARISON) {
        if (done % OPERATIONS_PER_RENAME == OPERATIONS_PER_COMPARISON) {
          awaitCopied(table, name);
          sink.put("field.rename", table.rename());
          awaitWhileHealthy(
              () ->
                  reports.takeAll().stream().anyMatch(it -> it.reason().contains("field.rename")));
          cluster.start(sink.get("name"), sink);
        }
        table.change(Math.min(OPERATIONS - done, OPERATIONS_PER_COMPARISON));
        awaitCopied(table, name);
        errors.addAll(compare(table, name, reports.takeAll()));
      }
    }
    assertThat(errors).isEmpty();
  }

  /** Follows the manual's recipe for changes in both directions. */
  @Test
  void givenATableAndACollectionThatFollowEachOther_whenBothChange_thenEachRowIsOneDocument()
      throws Exception {
    PostgresServer.execute(inventory, "CREATE TABLE customer0s (id bigint PRIMARY KEY, name text)");
    client.addSchema(
        "type Customer0 { id: Int @index(unique: true) name: String generation: Int }");
    start(sample("debezium-postgres", 0));
    start(sample("debezium-sink", 0), "primary.key.match", "index");
    start(sample("customers-source", 0), "origin.exclude.list", "ingest");
    Map<String, String> jdbc = sample("debezium-jdbc", 0);
    jdbc.put("connection.url", jdbc.get("connection.url").replace("replica", "inventory"));
    jdbc.put("primary.key.mode", "record_value");
    jdbc.put("delete.enabled", "false");
    start(jdbc, "primary.key.fields", "id");

    mutate("create_Customer0(input: [{id: 1, name: \"Ann\"}, {id: 2, name: \"Bob\"}])");
    awaitOnBothSides("Ann", "Bob");
    PostgresServer.execute(inventory, "UPDATE customer0s SET name = 'Anna' WHERE id = 1");
    PostgresServer.execute(inventory, "INSERT INTO customer0s VALUES (3, 'Cem')");
    awaitOnBothSides("Anna", "Bob", "Cem");
    PostgresServer.execute(inventory, "DELETE FROM customer0s WHERE id = 1");
    mutate("update_Customer0(filter: {id: {_eq: 3}}, input: {name: \"Cemal\"})");
    awaitOnBothSides("Bob", "Cemal");
  }

  private static void mutate(String mutation) throws InterruptedException {
    client.graphql("mutation { " + mutation + " { _docID } }", Map.of());
  }

  private void awaitOnBothSides(String... names) {
    awaitWhileHealthy(
        () -> {
          List<String> rows =
              select(inventory, "SELECT name FROM customer0s ORDER BY id").stream()
                  .map(row -> row.get("name"))
                  .toList();
          List<String> documents =
              client
                  .graphql("{ Customer0(order: {id: ASC}) { name } }", Map.of())
                  .findValuesAsText("name");
          return rows.equals(List.of(names)) && documents.equals(rows);
        });
  }

  /** Waits until every change so far has arrived or was rejected. Each topic has one partition. */
  private void awaitCopied(RandomTable table, String name) throws SQLException {
    String arrived = "SELECT 1 FROM " + name + " WHERE origin = " + table.mark();
    awaitWhileHealthy(() -> exists(name) && !select(replica, arrived).isEmpty());
  }

  /** Returns unreported differences and needless reports. Removes the rows that differ. */
  private static List<String> compare(RandomTable table, String name, List<Report> reports)
      throws SQLException {
    Map<Integer, List<Row>> originals = rows(inventory, name, table.normalizedColumns(false));
    Map<Integer, List<Row>> copies = rows(replica, name, table.normalizedColumns(true));
    Set<Integer> slots = new TreeSet<>(originals.keySet());
    slots.addAll(copies.keySet());
    List<String> errors = new ArrayList<>();
    boolean isTruncated = false;
    for (Report report : reports) {
      isTruncated |= report.isTruncate();
      // A key change may meet a document that the truncate has left behind.
      boolean isExpected =
          report.isTruncate()
              || report.row().path("risky").asBoolean()
              || (isTruncated && report.reason().contains("omits unchanged values"));
      if (!isExpected) {
        errors.add("rejected without need: " + report.reason());
      }
    }
    for (int slot : slots) {
      List<Row> original = originals.getOrDefault(slot, List.of());
      List<Row> copy = copies.getOrDefault(slot, List.of());
      if (!original.equals(copy)) {
        if (copy.size() > 1 || reports.stream().noneMatch(it -> explains(it, slot, original))) {
          errors.add("not reported, slot " + slot + ": " + difference(original, copy));
        }
        table.clear(slot);
      }
    }
    table.clearRisky();
    return errors;
  }

  /** A rejected truncate explains only rows that the copy has in excess. */
  private static boolean explains(Report report, int slot, List<Row> original) {
    if (report.isTruncate()) {
      return original.isEmpty();
    }
    return report.row().path("slot").asInt() == slot
        || original.stream().anyMatch(row -> row.origin() == report.row().path("origin").asInt());
  }

  private static String difference(List<Row> original, List<Row> copy) {
    if (original.size() != copy.size()) {
      return original.size() + " rows became " + copy.size();
    }
    var text = new StringBuilder();
    original
        .get(0)
        .values()
        .forEach(
            (column, value) -> {
              String copied = copy.get(0).values().get(column);
              if (!Objects.equals(value, copied)) {
                text.append("%s: %.80s became %.80s; ".formatted(column, value, copied));
              }
            });
    return text.toString();
  }

  /** Returns the rows by slot. */
  private static Map<Integer, List<Row>> rows(
      Connection database, String table, Map<String, String> columns) throws SQLException {
    var query = new StringBuilder("SELECT slot, origin");
    columns.forEach((name, value) -> query.append(", (%s)::text AS %s".formatted(value, name)));
    Map<Integer, List<Row>> rows = new HashMap<>();
    for (Map<String, String> values : select(database, query + " FROM " + table)) {
      rows.computeIfAbsent(Integer.valueOf(values.get("slot")), slot -> new ArrayList<>())
          .add(new Row(Integer.parseInt(values.get("origin")), values));
    }
    return rows;
  }

  private static boolean exists(String table) throws SQLException {
    return !select(replica, "SELECT 1 FROM pg_tables WHERE tablename = '" + table + "'").isEmpty();
  }

  private static List<Map<String, String>> select(Connection database, String query)
      throws SQLException {
    List<Map<String, String>> rows = new ArrayList<>();
    try (Statement statement = database.createStatement();
        ResultSet found = statement.executeQuery(query)) {
      while (found.next()) {
        Map<String, String> row = new TreeMap<>();
        for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
          row.put(found.getMetaData().getColumnLabel(i), found.getString(i));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private void awaitWhileHealthy(Callable<Boolean> condition) {
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .until(
            () -> {
              connectors.forEach(cluster::requireHealth);
              return condition.call();
            });
  }

  private void start(Map<String, String> settings, String key, String value) throws Exception {
    settings.put(key, value);
    start(settings);
  }

  private void start(Map<String, String> settings) throws Exception {
    cluster.start(settings.get("name"), settings);
    connectors.add(settings.get("name"));
  }

  /** Reads a sample, in which every {@code customer} gets a number. */
  private static Map<String, String> sample(String name, long number) throws IOException {
    var properties = new Properties();
    properties.load(
        new StringReader(
            Files.readString(Path.of("../../config/connect", name + ".properties"))
                .replace("5432", "" + postgres.port())
                .replace("http://127.0.0.1:9181", nodeUrl())
                .replaceAll("(?<=[Cc]ustomer)", "" + number)));
    Map<String, String> settings = new HashMap<>();
    properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
    return settings;
  }

  private static String nodeUrl() {
    return "http://127.0.0.1:" + node.httpAddress().getPort();
  }
}
