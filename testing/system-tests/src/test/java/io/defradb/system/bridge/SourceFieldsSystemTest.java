package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.source.DefraSourceConnector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the source's keys, masks and partial snapshots in a real worker. */
@Tag("long")
class SourceFieldsSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static TestCluster testCluster;

  private final String collection = TestCluster.fresh("Person");

  @BeforeAll
  static void open() throws Exception {
    testCluster = TestCluster.open();
  }

  SourceFieldsSystemTest() throws Exception {
    testCluster.node.addSchema("type " + collection + " { n: Int name: String }");
  }

  private void mutate(String verb, String arguments) throws Exception {
    testCluster.node.graphql(
        "mutation { %s_%s(%s) { _docID } }".formatted(verb, collection, arguments), Map.of());
  }

  private static List<String> summaries(List<Topic.Event> events) {
    return events.stream().map(event -> event.op() + event.after().path("n")).toList();
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"message.key.columns", "column.mask.hash.salt"})
  void givenAFieldAsKeyAndAHash_thenEveryRecordHasTheKeyAndNoneTheValue() throws Exception {
    mutate("create", "input: {n: 7, name: \"c\"}");
    String source =
        testCluster.addSource(
            collection,
            Map.of(
                "message.key.columns",
                collection + ":n",
                "tombstones.on.delete",
                "true",
                "column.mask.hash.v2.SHA-256",
                "name",
                "column.mask.hash.salt",
                "ab"));
    try (Topic topic = new Topic(testCluster, source + "." + collection)) {
      assertThat(topic.read(1, PATIENCE).get(0).after().path("name").asText())
          .as("the SHA-256 of abc, from FIPS 180")
          .isEqualTo("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
      mutate("delete", "filter: {_docID: {_ne: null}}");

      List<Topic.Event> events = topic.read(3, PATIENCE);
      assertThat(events)
          .extracting(event -> event.key().toString())
          .containsOnly("{\"n\":7}")
          .hasSize(3);
      assertThat(events.get(1).value().path("before")).isEqualTo(events.get(0).after());
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"logical.types.enabled", "event.converting.failure.handling.mode"})
  void givenLogicalTypes_thenADateIsSentAsDaysAndAValueOfAnotherTypeAsNull() throws Exception {
    testCluster.node.addSchema(
        "extend type " + collection + " { born: DateTime @logical(type: \"date\") }");
    mutate("create", "input: {name: \"Ann\", born: \"1970-01-03T00:00:00Z\"}");
    testCluster.node.addSchema(
        "extend type " + collection + " @logical(field: \"name\", type: \"uuid\")");
    String source =
        testCluster.addSource(
            collection,
            Map.of(
                "logical.types.enabled", "true", "event.converting.failure.handling.mode", "warn"));
    try (Topic topic = new Topic(testCluster, source + "." + collection)) {
      assertThat(topic.read(1, PATIENCE).get(0).after())
          .hasToString("{\"n\":null,\"name\":null,\"born\":2}");
    }
  }

  @Test
  @Proves(of = DefraSourceConnector.class, value = "event.granularity")
  void givenEventsByCommit_whenATransactionUpdatesTwice_thenBothValuesAreSent() throws Exception {
    mutate("create", "input: {n: 0}");
    String source = testCluster.addSource(collection, Map.of("event.granularity", "commit"));
    try (Topic topic = new Topic(testCluster, source + "." + collection)) {
      assertThat(summaries(topic.read(1, PATIENCE))).containsExactly("r0");

      testCluster.node.graphql(
          "mutation { a: update_%1$s(input: {n: 1}) { n } b: update_%1$s(input: {n: 2}) { n } }"
              .formatted(collection),
          Map.of());

      List<Topic.Event> events = topic.read(3, PATIENCE);
      assertThat(summaries(events)).containsExactly("r0", "u1", "u2");
      assertThat(events.get(2).value().at("/before/n").asInt()).isOne();
    }
  }

  @Test
  @Proves(of = DefraSourceConnector.class, value = "snapshot.since.timestamp")
  void givenATime_thenTheChangesFromThatTimeOnAreSent() throws Exception {
    for (int n = 0; n < 20; n++) {
      mutate("create", "input: {n: " + n + "}");
    }
    String time =
        testCluster
            .node
            .call("GET", "/changes?collections=" + collection, null)
            .at("/results/17/time")
            .asText();

    String source =
        testCluster.addSource(
            collection, Map.of("snapshot.mode", "since", "snapshot.since.timestamp", time));

    try (Topic topic = new Topic(testCluster, source + "." + collection)) {
      assertThat(summaries(topic.read(3, PATIENCE))).containsExactlyInAnyOrder("c17", "c18", "c19");
    }
  }

  @Test
  @Proves(of = DefraSourceConnector.class, value = "snapshot.filter")
  void givenFiltersOfSnapshots_thenOnlyMatchingDocumentsAreReadAndAllChangesAreSent(
      @TempDir Path folder) throws Exception {
    mutate("create", "input: [{n: 1}, {n: 2}, {n: 3}, {n: 4}, {n: 5}]");
    Path signals = Files.createFile(folder.resolve("signals.txt"));
    String source =
        testCluster.addSource(
            collection,
            Map.of(
                "collection.filter",
                "{\"" + collection + "\": {\"n\": {\"_ne\": 2}}}",
                "snapshot.filter",
                "{\"" + collection + "\": {\"n\": {\"_gt\": 4}}}",
                "signal.enabled.channels",
                "file",
                "signal.file",
                signals.toString(),
                "signal.poll.interval.ms",
                "100",
                "incremental.snapshot.chunk.size",
                "1"));
    try (Topic topic = new Topic(testCluster, source + "." + collection)) {
      assertThat(summaries(topic.read(1, PATIENCE))).containsExactly("r5");
      mutate("update", "filter: {n: {_eq: 4}}, input: {name: \"four\"}");
      assertThat(summaries(topic.read(2, PATIENCE))).containsExactlyInAnyOrder("r5", "u4");

      Files.writeString(
          signals,
          """
          {"id": "1", "type": "execute-snapshot", "data": {"additional-conditions": \
          [{"data-collection": "%s", "filter": {"n": {"_lt": 4}}}]}}
          """
              .formatted(collection));

      assertThat(summaries(topic.read(4, PATIENCE)))
          .containsExactlyInAnyOrder("r5", "u4", "r1", "r3");
    }
  }
}
