package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connectors whose node is replaced by {@code defradb backup restore}. */
@Tag("long")
class ConnectorsAfterRestoreTest {
  @TempDir Path folder;
  private final SimulatedTopic topic = new SimulatedTopic("visits", 1);
  private final Set<String> deadLetters = new HashSet<>();

  @Test
  void givenRecordsAfterTheBackup_whenRestored_thenTheConnectorsContinueByThemselves()
      throws Exception {
    try (var node = new RestartingNode(folder.resolve("node"))) {
      node.sendRequest(client ->
          client.addSchema("type Visits { id: String visits: Int @crdt(type: pncounter) }"));
      var sink = new SinkMember(topic, sinkSettings(node), deadLetters, new Random(1));
      SourceMember behind = source(node, "behind");
      SourceMember ahead = source(node, "ahead");
      try {
        sink.assign(Set.of(0));
        visit(sink, "a");
        read(behind, 1);
        read(ahead, 1);
        visit(sink, "b");
        node.backup("create", folder.resolve("target"));
        visit(sink, "a");
        read(ahead, 3);
        behind.kill();

        node.restore(folder.resolve("target"));
        visit(sink, "c");

        assertThat(visits(node)).containsExactly("2", "1", "1");
        assertThat(read(behind, 4)).containsExactly("a=1", "b=1", "a=2", "c=1");
        awaitCopy(ahead, "1", "1", "2");
        assertThat(new TopicCopy(ahead.committed()).ends())
            .singleElement()
            .asString()
            .matches(".* continues=\\w+ complete=true sole=true");
        assertThat(headers(behind)).contains("defradb.partial").doesNotContain("defradb.group");
        assertThat(headers(ahead)).as("marks events that can repeat").contains("defradb.group");

        behind.kill();
        ahead.kill();
        visit(sink, "c");
        assertThat(read(behind, 5)).hasSize(5).endsWith("c=2");
        awaitCopy(ahead, "1", "2", "2");
        assertThat(new TopicCopy(ahead.committed()).ends()).hasSize(1);
        assertThat(deadLetters).isEmpty();
      } finally {
        sink.stop();
        behind.stop();
        ahead.stop();
      }
    }
  }

  @Test
  void givenABackupFromBeforeTheSource_whenRestoredAndTheOffsetsAreReset_thenTheLostRowsGo()
      throws Exception {
    try (var node = new RestartingNode(folder.resolve("node"))) {
      node.sendRequest(client -> client.addSchema("type Visits { id: String visits: Int }"));
      node.backup("create", folder.resolve("target"));
      node.sendRequest(client ->
          client.graphql("mutation { create_Visits(input: {visits: 1}) { id } }", Map.of()));
      SourceMember source = source(node, "late");
      try {
        read(source, 1);
        node.restore(folder.resolve("target"));

        source.resetOffsets();

        awaitCopy(source);
      } finally {
        source.stop();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void givenAQuietTopic_whenRestored_thenTheSinkWritesTheLostRecordsAgain(int recordsInBackup)
      throws Exception {
    try (var node = new RestartingNode(folder.resolve("node"))) {
      node.sendRequest(client ->
          client.addSchema("type Visits { id: String visits: Int @crdt(type: pncounter) }"));
      var sink = new SinkMember(topic, sinkSettings(node), deadLetters, new Random(1));
      try {
        sink.assign(Set.of(0));
        for (int i = 0; i < 3; i++) {
          if (i == recordsInBackup) {
            node.backup("create", folder.resolve("target"));
          }
          visit(sink, "a");
        }

        node.restore(folder.resolve("target"));

        repeatUntil(() -> {
          sink.turn();
          return visits(node).equals(List.of("3"));
        });
      } finally {
        sink.stop();
      }
    }
  }

  /** The peer returns the lost increments before or after the sink has written them again. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenIdempotentIncrements_whenAPeerReturnsThem_thenEachCountsOnce(boolean isPeerFirst)
      throws Exception {
    try (var node = new RestartingNode(folder.resolve("node"), true);
        var peer = new RestartingNode(folder.resolve("peer"), true)) {
      String sdl = "type Visits { id: String visits: Int @crdt(type: pncounter) }";
      List.of(node, peer).forEach(each -> each.sendRequest(client -> client.addSchema(sdl)));
      Map<String, String> settings = new HashMap<>(sinkSettings(node));
      settings.put("crdt.increment.idempotent", "true");
      var sink = new SinkMember(topic, settings, deadLetters, new Random(1));
      try {
        sink.assign(Set.of(0));
        visit(sink, "a");
        node.backup("create", folder.resolve("target"));
        node.pushTo(peer);
        List.of("a", "b", "a").forEach(id -> visit(sink, id));
        repeatUntil(() -> visits(peer).equals(List.of("3", "1")));

        node.restore(folder.resolve("target"));
        if (isPeerFirst) {
          peer.pushTo(node);
          repeatUntil(() -> visits(node).equals(List.of("3", "1")));
        }
        visit(sink, "b");
        peer.pushTo(node);
        node.pushTo(peer);
        repeatUntil(() -> digest(node).equals(digest(peer)));
        assertThat(visits(node)).containsExactly("3", "2").isEqualTo(visits(peer));
        assertThat(deadLetters).isEmpty();
      } finally {
        sink.stop();
      }
    }
  }

  @Test
  void givenANodeThatMayHavePeers_whenRestored_thenTheSinkStopsUntilAnOperatorDecides()
      throws Exception {
    try (var node = new RestartingNode(folder.resolve("node"), true)) {
      node.sendRequest(client ->
          client.addSchema("type Visits { id: String visits: Int @crdt(type: pncounter) }"));
      Map<String, String> settings = new HashMap<>(sinkSettings(node));
      var sink = new SinkMember(topic, settings, deadLetters, new Random(1));
      try {
        sink.assign(Set.of(0));
        visit(sink, "a");
        byte[] ofOtherTask =
            """
            {"position":{"sink":"sink","clusterId":"","topic":"visits","topicId":"","partition":1},
             "operations":[],"upTo":6}
            """
                .getBytes(StandardCharsets.UTF_8);
        node.sendRequest(client -> client.ingest(ofOtherTask));
        node.backup("create", folder.resolve("target"));
        visit(sink, "a");
        node.restore(folder.resolve("target"));
        String feedId = node.sendRequest(client -> client.changesInfo()).path("feedId").asText();
        String remedy = "crdt.increment.accepted.restore=" + feedId;

        assertThatThrownBy(() -> visit(sink, "a"))
            .hasMessageContainingAll("visits-0 at 1, visits-1 at 7", "Only then set " + remedy);
        settings.put("crdt.increment.idempotent", "true"); // too late for the lost increment
        sink.kill(Set.of(0));
        assertThatThrownBy(sink::turn).hasMessageContaining(remedy);
        assertThat(visits(node)).containsExactly("1");

        settings.put("crdt.increment.accepted.restore", feedId);
        sink.kill(Set.of(0));
        visit(sink, "a");
        assertThat(visits(node)).containsExactly("4");
      } finally {
        sink.stop();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenFilesCopiedBackWithTheirFeed_whenTheSinkStartsLater_thenItStopsIfThereMayBePeers(
      boolean hasPeers) throws Exception {
    try (var node = new RestartingNode(folder.resolve("node"), hasPeers)) {
      node.sendRequest(client ->
          client.addSchema("type Visits { id: String visits: Int @crdt(type: pncounter) }"));
      Map<String, String> settings = new HashMap<>(sinkSettings(node));
      var sink = new SinkMember(topic, settings, deadLetters, new Random(1));
      try {
        sink.assign(Set.of(0));
        visit(sink, "a");
        node.copyTo(folder.resolve("copy"));
        sink.kill(Set.of(0));
        visit(sink, "a");
        sink.stop();
        node.copyFrom(folder.resolve("copy"));
        Callable<Boolean> catchUp =
            () -> {
              sink.turn();
              sink.commit();
              return visits(node).equals(List.of("2"));
            };

        if (hasPeers) {
          String feedId = node.sendRequest(client -> client.changesInfo()).path("feedId").asText();
          for (int start = 0; start < 2; start++) {
            sink.kill(Set.of(0));
            assertThatThrownBy(() -> repeatUntil(catchUp))
                .hasMessageContainingAll("visits-0 at 1", "accepted.restore=" + feedId);
          }
          settings.put("crdt.increment.accepted.restore", feedId);
        }
        sink.kill(Set.of(0));

        repeatUntil(catchUp);
        visit(sink, "a");
        assertThat(visits(node)).containsExactly("3");
      } finally {
        sink.stop();
      }
    }
  }

  private static List<String> visits(RestartingNode node) {
    return node.sendRequest(client -> client.graphql("{Visits(order:{id:ASC}){visits}}", Map.of()))
        .findValuesAsText("visits");
  }

  private static String digest(RestartingNode node) {
    return node.sendRequest(client -> client.call("GET", "/p2p/digest", null)).toString();
  }

  private static Map<String, String> sinkSettings(RestartingNode node) {
    return Map.of(
        "name", "sink",
        "topics", "visits",
        "defradb.url", node.url(),
        "collection.name.format", "Visits",
        "crdt.increment.fields", "visits",
        "flush.retry.delay.ms", "1");
  }

  private static SourceMember source(RestartingNode node, String name) {
    Map<String, String> settings =
        Map.of(
            "name",
            name,
            "topic.prefix",
            name,
            "defradb.url",
            node.url(),
            "collection.include.list",
            "Visits",
            "poll.interval.ms",
            "5",
            "retriable.restart.connector.wait.ms",
            "100");
    return new SourceMember(new HashMap<>(settings), new Random(1), 0);
  }

  /** Writes a record, and waits until the node has it. */
  private void visit(SinkMember sink, String id) {
    topic.write(new SimulatedTopic.Entry(id, Map.of("visits", 1L)));
    repeatUntil(() -> {
      sink.turn();
      sink.commit();
      return topic.isConsumed();
    });
  }

  /** Waits until a source has sent at least {@code count} events, and returns their documents. */
  private static List<String> read(SourceMember source, int count) {
    repeatUntil(() -> {
      source.turn();
      return events(source).size() >= count;
    });
    return events(source).stream()
        .map(event -> ((Struct) event.value()).getStruct("after"))
        .map(after -> after.get("id") + "=" + after.get("visits"))
        .toList();
  }

  /** Waits until a repeated snapshot has ended, and the topic has these counters. */
  private static void awaitCopy(SourceMember source, String... visits) {
    repeatUntil(() -> {
      source.turn();
      var copy = new TopicCopy(source.committed());
      return !copy.ends().isEmpty() && copy.column("visits").equals(List.of(visits));
    });
  }

  private static List<SourceRecord> events(SourceMember source) {
    return source.committed().stream().filter(it -> it.topic().endsWith(".Visits")).toList();
  }

  private static Set<String> headers(SourceMember source) {
    List<SourceRecord> events = events(source);
    Set<String> names = new HashSet<>();
    events.get(events.size() - 1).headers().forEach(header -> names.add(header.key()));
    return names;
  }

  private static void repeatUntil(Callable<Boolean> step) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .until(step);
  }
}
