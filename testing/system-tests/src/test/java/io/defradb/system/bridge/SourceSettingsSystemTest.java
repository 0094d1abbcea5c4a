package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.DefraSourceConnector;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Effects of the source's settings, each in a real worker. */
@Tag("long")
class SourceSettingsSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static TestCluster testCluster;

  @BeforeAll
  static void open() throws Exception {
    testCluster = TestCluster.open();
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"field.include.list", "skipped.operations", "skip.messages.without.change"})
  void givenFieldsAndOperationsToSkip_whenRead_thenOnlyTheOthersAreSent() throws Exception {
    String collection = collection();
    String source =
        started(
            collection,
            Map.of(
                "field.include.list", "n",
                "skipped.operations", "d",
                "skip.messages.without.change", "true"));
    create(collection, 1);
    update(collection, "name: \"unseen\"");
    update(collection, "n: 7");
    delete(collection);
    create(collection, 2);
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      List<Topic.Event> all = events.read(4, PATIENCE);
      assertThat(all).extracting(Topic.Event::op).containsExactly("r", "c", "u", "c");
      assertThat(all)
          .allSatisfy(
              event -> assertThat(event.after().fieldNames()).toIterable().containsExactly("n"));
      assertThat(all.get(2).after().path("n").asLong()).isEqualTo(7);
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"document.include.list"})
  void givenOneDocument_whenRead_thenSnapshotAndStreamHaveNoOther() throws Exception {
    String collection = collection();
    String wanted = create(collection, 1);
    create(collection, 2);
    String source = testCluster.addSource(collection, Map.of("document.include.list", wanted));
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      assertThat(events.read(1, PATIENCE)).extracting(Topic.Event::docId).containsExactly(wanted);
      update(collection, "n: 9");
      List<Topic.Event> all = events.read(2, PATIENCE);
      assertThat(all).extracting(Topic.Event::docId).containsExactly(wanted, wanted);
      assertThat(all).extracting(Topic.Event::op).containsExactly("r", "u");
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"collection.filter"})
  void givenAFilter_whenRead_thenSnapshotAndStreamHaveWhatMatchesAndWhatCeasesTo()
      throws Exception {
    String collection = collection();
    create(collection, 1);
    String wanted = create(collection, 30);
    String filter = "{\"" + collection + "\": {\"%s\": {\"_gt\": 21}}}";
    String source =
        testCluster.addSource(collection, Map.of("collection.filter", filter.formatted("n")));
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      assertThat(events.read(1, PATIENCE)).extracting(Topic.Event::docId).containsExactly(wanted);
      update(collection, "n: 5");
      delete(collection);
      String last = create(collection, 40);
      List<Topic.Event> all = events.read(3, PATIENCE);
      assertThat(all).extracting(Topic.Event::docId).containsExactly(wanted, wanted, last);
      assertThat(all).extracting(Topic.Event::op).containsExactly("r", "d", "c");
    }
    assertThatThrownBy(() ->
            testCluster.addSource(collection, Map.of("collection.filter", filter.formatted("no"))))
        .hasMessageContaining("Unknown field");
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"origin.exclude.list"})
  void givenASinkIntoTheSameCollection_whenItsWritesAreExcluded_thenNothingGoesRound()
      throws Exception {
    String collection = TestCluster.fresh("Loop");
    testCluster.node.addSchema("type " + collection + " { id: String n: Int }");
    String source = started(collection, Map.of("origin.exclude.list", "ingest"));
    try (Topic records = Topic.create(testCluster, TestCluster.fresh("loop"), 1)) {
      testCluster.addSink(records.name(), collection, Map.of());
      records.write("{\"id\":\"a\"}", "{\"n\":1}");
      records.flush();
      await().atMost(PATIENCE).until(() -> testCluster.documents(collection, "n").size() == 2);
    }
    testCluster.node.graphql(
        "mutation { create_" + collection + "(input: {n: 2}) { _docID } }", Map.of());
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      List<Topic.Event> all = events.read(2, PATIENCE);
      assertThat(all).hasSize(2);
      assertThat(all.get(1).after().path("n").asLong()).isEqualTo(2);
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"provide.transaction.metadata", "topic.transaction"})
  void givenTransactionsToReport_whenRead_thenEachIsBracketed() throws Exception {
    String collection = collection();
    String source =
        started(
            collection,
            Map.of(
                "provide.transaction.metadata", "true",
                "topic.transaction", "transactions",
                "transaction.boundary", "connector"));
    testCluster.node.graphql(
        "mutation { create_" + collection + "(input: [{n: 1}, {n: 2}, {n: 3}]) { _docID } }",
        Map.of());
    try (Topic marks = new Topic(testCluster, source + ".transactions");
        Topic events = new Topic(testCluster, source + "." + collection)) {
      List<Topic.Event> all = marks.read(2, PATIENCE);
      assertThat(all)
          .extracting(mark -> mark.value().path("status").asText())
          .containsExactly("BEGIN", "END");
      assertThat(all.get(1).value().path("event_count").asLong()).isEqualTo(3);
      assertThat(
              all.get(1).value().path("data_collections").get(0).path("data_collection").asText())
          .isEqualTo(collection);
      String id = all.get(0).value().path("id").asText();
      assertThat(events.read(4, PATIENCE).subList(1, 4))
          .extracting(event -> event.value().path("transaction").path("id").asText())
          .containsOnly(id);
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"document.exclude.list", "field.exclude.list"})
  void givenADocumentAndAFieldToLeaveOut_whenRead_thenSnapshotAndStreamHaveAllButThem()
      throws Exception {
    String collection = collection();
    String unwanted = create(collection, 1);
    String wanted = create(collection, 2);
    String source =
        testCluster.addSource(
            collection,
            Map.of("document.exclude.list", unwanted, "field.exclude.list", collection + ".name"));
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      assertThat(events.read(1, PATIENCE)).extracting(Topic.Event::docId).containsExactly(wanted);
      update(collection, "name: \"again\"");
      List<Topic.Event> all = events.read(2, PATIENCE);
      assertThat(all).extracting(Topic.Event::docId).containsExactly(wanted, wanted);
      assertThat(all)
          .allSatisfy(
              event -> assertThat(event.after().fieldNames()).toIterable().containsExactly("n"));
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {
        "collection.include.list",
        "collection.exclude.list",
        "collection.discovery.interval.ms",
        "guardrail.collections.max",
        "guardrail.collections.limit.action"
      })
  void givenCollectionsByExpression_whenNewOnesCome_thenTheyAreReadAndTheExcludedAreNot()
      throws Exception {
    String family = TestCluster.fresh("Family");
    String first = family + "A";
    String second = family + "B";
    testCluster.node.addSchema("type " + first + " { n: Int name: String }");
    create(first, 1);
    String daily =
        testCluster.addSource(
            family + ".*", Map.of("collection.discovery.interval.ms", "86400000"));
    String including =
        testCluster.addSource(family + ".*", Map.of("collection.discovery.interval.ms", "200"));
    String excluding =
        testCluster.addSource(
            "",
            Map.of(
                "collection.exclude.list",
                "(?!" + family + ").*," + second,
                "collection.discovery.interval.ms",
                "200"));
    String guarded = testCluster.addSource(family + ".*", guarded("fail", 1));
    String warned = testCluster.addSource(family + ".*", guarded("warn", 1));
    for (String source : List.of(daily, including, excluding, guarded, warned)) {
      try (Topic events = new Topic(testCluster, source + "." + first)) {
        assertThat(events.read(1, PATIENCE)).hasSize(1);
      }
    }
    testCluster.node.addSchema("type " + second + " { n: Int name: String }");
    create(second, 2);
    for (String source : List.of(including, warned)) {
      try (Topic events = new Topic(testCluster, source + "." + second)) {
        assertThat(events.read(1, PATIENCE)).hasSize(1);
      }
    }
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(testCluster.connect.call("GET", "/connectors/" + guarded + "/status", ""))
                .contains("FAILED", "2 collections are to be read"));
    assertThatThrownBy(() -> testCluster.addSource(family + ".*", guarded("fail", 1)))
        .hasMessageContaining("2 collections are to be read");
    create(first, 3);
    try (Topic events = new Topic(testCluster, excluding + "." + first)) {
      assertThat(events.read(2, PATIENCE)).extracting(Topic.Event::op).containsExactly("r", "c");
    }
    for (String source : List.of(daily, excluding)) {
      assertThat(testCluster.connect.call("GET", "/connectors/" + source + "/offsets", ""))
          .contains(first)
          .doesNotContain(second);
    }
  }

  private static Map<String, String> guarded(String action, int max) {
    return Map.of(
        "collection.discovery.interval.ms",
        "200",
        "guardrail.collections.limit.action",
        action,
        "guardrail.collections.max",
        String.valueOf(max));
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {
        "binary.handling.mode",
        "schema.name.adjustment.mode",
        "extended.headers.enabled",
        "event.oversize.handling.mode",
        "event.oversize.threshold.bytes"
      })
  void givenHowEventsAreToLook_whenRead_thenBlobsSchemasAndHeadersLookSo() throws Exception {
    String collection = TestCluster.fresh("Looked");
    testCluster.node.addSchema("type " + collection + " { raw: Blob text: String }");
    testCluster.node.graphql(
        "mutation { create_"
            + collection
            + "(input: {raw: \"00ff10\", text: \""
            + "x".repeat(300)
            + "\"}) { _docID } }",
        Map.of());
    String prefix = TestCluster.fresh("with-hyphen");
    String source =
        testCluster.addSource(
            collection,
            Map.of(
                "topic.prefix", prefix,
                "binary.handling.mode", "base64",
                "schema.name.adjustment.mode", "avro",
                "extended.headers.enabled", "true",
                "event.oversize.handling.mode", "claim",
                "event.oversize.threshold.bytes", "200",
                "value.converter", "org.apache.kafka.connect.json.JsonConverter",
                "value.converter.schemas.enable", "true"));
    try (Topic events = new Topic(testCluster, prefix + "." + collection)) {
      JsonNode value = events.read(1, PATIENCE).get(0).value();
      assertThat(value.at("/payload/after/raw").asText()).isEqualTo("AP8Q");
      assertThat(value.at("/schema/name").asText())
          .isEqualTo(prefix.replace('-', '_') + "." + collection + ".Envelope");
      assertThat(value.at("/payload/after/text").isNull()).isTrue();
      JsonNode origin = value.at("/payload/source");
      String claimed =
          testCluster
              .node
              .graphql(
                  "{ %s(docID: \"%s\", cid: \"%s\") { text } }"
                      .formatted(
                          collection, origin.path("docID").asText(), origin.path("cid").asText()),
                  Map.of())
              .at("/" + collection + "/0/text")
              .asText();
      assertThat(claimed).hasSize(300);
      assertThat(events.letters(1, PATIENCE).get(0).headers())
          .containsEntry("defradb.claim", "after.text")
          .containsEntry("__debezium.context.connectorLogicalName", prefix)
          .containsEntry("__debezium.context.connectorName", source)
          .containsEntry("__debezium.context.taskId", "0");
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"time.precision.mode"})
  void givenTimesOfConnect_whenReadAndSunk_thenTheMomentIsTheSameToTheMillisecond()
      throws Exception {
    String from = TestCluster.fresh("TimedFrom");
    String to = TestCluster.fresh("TimedTo");
    for (String collection : List.of(from, to)) {
      testCluster.node.addSchema("type " + collection + " { id: String at: DateTime }");
    }
    testCluster.node.graphql(
        "mutation { create_"
            + from
            + "(input: {id: \"a\", at: \"2026-01-02T03:04:05.123456789+02:00\"}) { _docID } }",
        Map.of());
    String converter = "org.apache.kafka.connect.json.JsonConverter";
    String source =
        testCluster.addSource(
            from,
            Map.of(
                "time.precision.mode", "connect",
                "value.converter", converter,
                "value.converter.schemas.enable", "true"));
    String moment = "2026-01-02T01:04:05.123Z";
    try (Topic events = new Topic(testCluster, source + "." + from)) {
      assertThat(events.read(1, PATIENCE).get(0).value().at("/payload/after/at").asLong())
          .isEqualTo(Instant.parse(moment).toEpochMilli());
    }
    testCluster.addSink(
        source + "." + from,
        to,
        Map.of(
            "primary.key.mode", "record_value",
            "value.converter", converter,
            "value.converter.schemas.enable", "true"));
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(testCluster.documents(to, "at").at("/0/at").asText()).isEqualTo(moment));
  }

  /** A heartbeat that is always due is sent with each poll. */
  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"poll.interval.ms"})
  void givenShortPollsAndLongOnes_whenNothingComes_thenThereAreMoreOfTheShort() throws Exception {
    String collection = collection();
    String patient = beating(collection, "5000");
    await().atMost(PATIENCE).until(() -> testCluster.connect.isRunning(patient));
    String frequent = beating(collection, "10");
    try (WorkerBeans beans = WorkerBeans.of("ConnectDistributed")) {
      await().atMost(PATIENCE).until(() -> polled(beans, frequent) >= 20);
      assertThat(polled(beans, patient)).isLessThan(10);
    } finally {
      testCluster.connect.call(
          "DELETE", "/connectors/" + frequent, ""); // it would keep the worker busy
    }
  }

  private static String beating(String collection, String pollMillis) throws Exception {
    return testCluster.addSource(
        collection, Map.of("heartbeat.interval.ms", "1", "poll.interval.ms", pollMillis));
  }

  /** Returns the number of records that the task has returned; 0 before it exists. */
  private static double polled(WorkerBeans beans, String source) throws Exception {
    String task = "kafka.connect:type=source-task-metrics,connector=" + source + ",*";
    return (double) beans.attributes(task).getOrDefault("source-record-poll-total", 0.0);
  }

  /** Starts a source and returns when it streams, after sending the only document. */
  private static String started(String collection, Map<String, String> settings) throws Exception {
    testCluster.node.graphql(
        "mutation { create_" + collection + "(input: {n: -1}) { _docID } }", Map.of());
    String source = testCluster.addSource(collection, settings);
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      assertThat(events.read(1, PATIENCE)).extracting(Topic.Event::op).containsExactly("r");
    }
    return source;
  }

  private static String collection() throws Exception {
    String name = TestCluster.fresh("Chosen");
    testCluster.node.addSchema("type " + name + " { n: Int name: String }");
    return name;
  }

  private static String create(String collection, int n) throws Exception {
    String input = "(input: {n: " + n + ", name: \"name\"})";
    return testCluster
        .node
        .graphql("mutation { create_" + collection + input + " { _docID } }", Map.of())
        .path("create_" + collection)
        .get(0)
        .path("_docID")
        .asText();
  }

  private static void update(String collection, String input) throws Exception {
    testCluster.node.graphql(
        "mutation { update_"
            + collection
            + "(filter: {n: {_ge: 0}}, input: {"
            + input
            + "}) { _docID } }",
        Map.of());
  }

  private static void delete(String collection) throws Exception {
    testCluster.node.graphql(
        "mutation { delete_" + collection + "(filter: {n: {_ge: 0}}) { _docID } }", Map.of());
  }
}
