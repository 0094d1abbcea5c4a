package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.interop.SinkReports.Report;
import io.defradb.node.DefraNode;
import io.defradb.testing.Seeds;
import io.defradb.testing.StubRegistry;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Changes a table in PostgreSQL at random, and compares it with its copy at the end of this chain:
 * Debezium, the sink, a node, the source, Debezium's JDBC sink. The connectors run the samples of
 * {@code config/connect}, with other ports and with a number in the table's name. After a column is
 * renamed, the sink gets the {@code field.rename} that its dead letters ask for.
 *
 * <p>{@code -Droundtrip.seeds} sets the number of tables, {@code -Droundtrip.operations} the
 * statements for each, and {@code -Droundtrip.from} the first seed.
 */
@Tag("long")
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
  private static StubRegistry registry;

  private final List<String> connectors = new ArrayList<>();

  /** A row of a {@link RandomTable} or of its copy, with normalized values by column. */
  private record Row(int origin, Map<String, String> values) {}

  @BeforeAll
  static void startServers() throws Exception {
    postgres = new PostgresServer(postgresFolder);
    inventory = postgres.create("inventory");
    replica = postgres.create("replica");
    PostgresServer.execute(inventory, ColumnType.DEFINITIONS);
    PostgresServer.execute(replica, ColumnType.DEFINITIONS);
    registry = new StubRegistry();
    node = DefraNode.start(ChangeTopic.config(Files.createDirectory(folder.resolve("node"))));
    client = new DefraClient(ClientSettings.anonymous(nodeUrl()));
    cluster = new ConnectTestCluster(folder);
  }

  @AfterAll
  static void stopServers() throws Exception {
    for (AutoCloseable part :
        new AutoCloseable[] {cluster, registry, node, inventory, replica, postgres}) {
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

  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "roundtrip", count = 1)
  void givenRandomChangesOfATable_whenCopiedThroughANode_thenTheSinkReportedEveryDifference(
      long seed) throws Exception {
    String name = "customer" + seed + "s";
    var table = new RandomTable(inventory, name, seed);
    table.change(OPERATIONS_BEFORE_SNAPSHOT);
    table.mark();
    start(sample("debezium-postgres", seed));
    Map<String, String> sink = sample("debezium-sink", seed);
    start(sink);
    awaitCollection("Customer" + seed);
    start(sample("customers-source", seed));
    start(sample("debezium-jdbc", seed));
    List<String> errors = new ArrayList<>();
    try (var reports =
        new SinkReports(cluster.address(), sink.get("errors.deadletterqueue.topic.name"))) {
      for (int done = 0; done < OPERATIONS; done += OPERATIONS_PER_COMPARISON) {
        if (done % OPERATIONS_PER_RENAME == OPERATIONS_PER_COMPARISON) {
          awaitCopied(table, name);
          sink.put("field.rename", table.rename());
          awaitWhileHealthy(() ->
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
    PostgresServer.execute(
        inventory,
        "CREATE TABLE customer0s (id bigint PRIMARY KEY, name text); ALTER TABLE customer0s REPLICA IDENTITY FULL");
    client.addSchema(
        "type Customer0 { id: Int @index(unique: true) name: String generation: Int }");
    start(sample("debezium-postgres", 0));
    start(sample("debezium-sink", 0), Map.of(), "primary.key.match=index", "update.fields=changed");
    start(
        sample("customers-source", 0),
        Map.of(),
        "origin.exclude.list=ingest",
        "message.key.columns=Customer0:id");
    Map<String, String> jdbc = sample("debezium-jdbc", 0);
    jdbc.put("connection.url", jdbc.get("connection.url").replace("replica", "inventory"));
    start(jdbc);

    mutate("create_Customer0(input: [{id: 1, name: \"Ann\"}, {id: 2, name: \"Bob\"}])");
    awaitOnBothSides("Ann", "Bob");
    PostgresServer.execute(inventory, "UPDATE customer0s SET name = 'Anna' WHERE id = 1");
    PostgresServer.execute(inventory, "INSERT INTO customer0s VALUES (3, 'Cem')");
    awaitOnBothSides("Anna", "Bob", "Cem");
    PostgresServer.execute(inventory, "DELETE FROM customer0s WHERE id = 1");
    mutate("update_Customer0(filter: {id: {_eq: 3}}, input: {name: \"Cemal\"})");
    awaitOnBothSides("Bob", "Cemal");

    mutate("delete_Customer0(filter: {id: {_eq: 2}})");
    awaitOnBothSides("Cemal");
  }

  /** Follows the manual's recipe for a copy with the original types and keys. */
  @ParameterizedTest(name = "Avro: {0}")
  @ValueSource(booleans = {false, true})
  void givenACopyWithTheOriginalDefinition_whenRowsAndDocumentsChange_thenItHasBothChanges(
      boolean isAvro) throws Exception {
    int number = isAvro ? 9001 : 9000;
    String name = "customer" + number + "s";
    String collection = "Customer" + number;
    Map<String, String> converters = isAvro ? registry.avroConverters() : Map.of();
    var table = new TypedTable(inventory, name);
    PostgresServer.execute(replica, table.definition());
    PostgresServer.execute(
        inventory, table.definition() + "; ALTER TABLE " + name + " REPLICA IDENTITY FULL");
    table.fill(12);
    start(sample("debezium-postgres", number), converters, "column.propagate.source.type=.*");
    start(
        sample("debezium-sink", number),
        converters,
        "logical.types.enabled=true",
        "truncate.enabled=true",
        "update.fields=changed",
        "errors.tolerance=none");
    awaitCollection(collection);
    start(
        sample("customers-source", number),
        converters,
        "logical.types.enabled=true",
        "message.key.columns=" + collection + ":id,day");
    Map<String, String> jdbc = sample("debezium-jdbc", number);
    start(
        jdbc,
        converters,
        "connection.url=" + jdbc.get("connection.url") + "?stringtype=unspecified");
    awaitEqual(table.query());
    PostgresServer.execute(inventory, "TRUNCATE " + name);
    table.fill(TypedTable.LASTING_SLOTS);
    awaitEqual(table.query());

    String[] notes = new String[TypedTable.LASTING_SLOTS];
    for (int step = 0; step < OPERATIONS; step++) {
      table.change();
      if (step < OPERATIONS / 2) { // The later events all repeat the original note.
        int slot = step % notes.length;
        notes[slot] = "note " + step;
        String update =
            "update_%s(filter: {slot: {_eq: %d}}, input: {note: \"%s\"})"
                .formatted(collection, slot, notes[slot]);
        await()
            .atMost(PATIENCE)
            .pollDelay(Duration.ZERO)
            .ignoreExceptionsMatching(e -> String.valueOf(e.getMessage()).contains("conflict"))
            .untilAsserted(() -> mutate(update));
      }
    }
    table.fill(40); // New rows come last, so the tables are equal only after every event.

    awaitEqual(table.query());
    assertThat(select(replica, "SELECT note FROM " + name + " ORDER BY slot LIMIT " + notes.length))
        .extracting(row -> row.get("note"))
        .containsExactly(notes);
  }

  /** Uses the manual's settings for topics, relations, versions, masks and snapshots together. */
  @Test
  void givenTwoRelatedTablesInAvro_thenEachFollowsItsSettingsAndANewTableHasTheirTypes()
      throws Exception {
    PostgresServer.execute(
        inventory,
        """
        CREATE TABLE shops (id bigint PRIMARY KEY, "shop name" text);
        CREATE TABLE orders (no integer PRIMARY KEY, shop_id integer, v smallint, card text,
          total numeric(12,2), due date, at timestamp(3), tag uuid, code varchar(9), extra jsonb);
        INSERT INTO shops VALUES (1, 'North');
        INSERT INTO orders (no, shop_id, v, card, total)
          VALUES (1, 1, 5, '4111', 62.50), (2, NULL, 5, '4222', 8.75)
        """);
    Map<String, String> avro = registry.avroConverters();
    String orders = "topic.override.inventory.public.orders.";
    start(
        sample("debezium-postgres", 9002),
        avro,
        "table.include.list=public.shops,public.orders",
        "column.propagate.source.type=.*",
        "field.name.adjustment.mode=avro",
        "decimal.handling.mode=precise");
    start(
        sample("debezium-sink", 9002),
        avro,
        "topics=inventory.public.orders,inventory.public.shops",
        "collection.name.format=${source.table}",
        "logical.types.enabled=true",
        "errors.tolerance=none",
        "topic.override.inventory.public.shops.insert.mode=replace",
        orders + "version.field=v",
        orders + "relation.fields=shop_id:seller->shops.id");
    awaitCollection("orders");
    awaitWhileHealthy(() ->
        client.collection("orders").toString().contains("seller")
            && client.collection("shops").toString().contains("shop_name")
            && client
                .graphql("{ orders { no seller { shop_name } } }", Map.of())
                .toString()
                .matches("(?=.*North)(?=.*\"no\":2).*"));
    start(
        sample("customers-source", 9002),
        avro,
        "collection.include.list=orders",
        "field.exclude.list=generation,seller",
        "logical.types.enabled=true",
        "message.key.columns=orders:no",
        "column.mask.with.3.chars=card",
        "snapshot.filter={\"orders\": {\"total\": {\"_gt\": \"10\"}}}");
    start(
        sample("debezium-jdbc", 9002),
        avro,
        "topics=defradb.orders",
        "collection.name.format=orders");
    String rows =
        "SELECT concat_ws(' ', no, shop_id, v, card, total) AS text FROM orders ORDER BY no";
    awaitWhileHealthy(() -> exists("orders") && !select(replica, rows).isEmpty());

    PostgresServer.execute(inventory, "UPDATE orders SET v = 4, total = 0 WHERE no = 1");
    PostgresServer.execute(inventory, "INSERT INTO orders (no, v) VALUES (3, 1)");
    awaitWhileHealthy(() -> select(replica, rows).size() > 1);

    assertThat(select(replica, rows))
        .extracting(row -> row.get("text"))
        .containsExactly("1 1 5 *** 62.50", "3 1");
    String columns =
        "SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'orders'::regclass AND attnum > 0 ORDER BY 1";
    assertThat(select(replica, columns)).isEqualTo(select(inventory, columns));
  }

  private void awaitCollection(String name) {
    awaitWhileHealthy(
        () -> client.call("GET", "/collections", null).findValuesAsText("Name").contains(name));
  }

  /** Waits until a query has the same result in both databases. */
  private void awaitEqual(String query) throws SQLException {
    List<Map<String, String>> original = select(inventory, query);
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(250))
        .failFast(() -> connectors.forEach(cluster::requireHealth))
        .untilAsserted(() -> assertThat(differences(original, select(replica, query))).isEmpty());
  }

  private static List<String> differences(
      List<Map<String, String>> original, List<Map<String, String>> copy) {
    if (original.size() != copy.size()) {
      return List.of(original.size() + " rows became " + copy.size());
    }
    return IntStream.range(0, copy.size())
        .mapToObj(
            i -> difference(List.of(new Row(i, original.get(i))), List.of(new Row(i, copy.get(i)))))
        .filter(text -> !text.isEmpty())
        .toList();
  }

  private static void mutate(String mutation) throws InterruptedException {
    client.graphql("mutation { " + mutation + " { _docID } }", Map.of());
  }

  private void awaitOnBothSides(String... names) {
    awaitWhileHealthy(() -> {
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
        .forEach((column, value) -> {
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
        .until(() -> {
          connectors.forEach(cluster::requireHealth);
          return condition.call();
        });
  }

  /** Starts a sample with other converters, and with changes such as {@code key=value}. */
  private void start(
      Map<String, String> settings, Map<String, String> converters, String... changes)
      throws Exception {
    settings.putAll(converters);
    for (String change : changes) {
      settings.put(change.split("=", 2)[0], change.split("=", 2)[1]);
    }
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
