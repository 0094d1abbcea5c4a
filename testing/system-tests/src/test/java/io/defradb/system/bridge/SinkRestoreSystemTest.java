package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.sink.DefraSinkConnector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sinks that add increments while their node, which may have peers, gets an older copy of its data.
 */
@Tag("long")
class SinkRestoreSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int KEYS = 20;

  /** The expected document: the sum of its records' visits, and the last record's name. */
  private record Visit(long visits, String name) {}

  private final Map<String, Visit> expected = new TreeMap<>();

  @Test
  @Proves(of = DefraSinkConnector.class, value = "crdt.increment.accepted.restore")
  void givenAnOlderCopyOfANodeRestored_whenTheNextRecordComes_thenOnlyASinkThatAcceptsItContinues()
      throws Exception {
    TestCluster testCluster = TestCluster.open();
    try (Topic topic = Topic.create(testCluster, TestCluster.fresh("visits"), 2);
        ExtraNode node = ExtraNode.startPeer(testCluster)) {
      String fields = " { id: String name: String visits: Int @crdt(type: pncounter) } ";
      node.client().addSchema("type Visit" + fields + "type Guarded" + fields);
      String feedId = node.client().changesInfo().path("feedId").asText();
      Map<String, String> counting =
          Map.of("defradb.url", node.url(), "crdt.increment.fields", "visits");
      Map<String, String> accepting = new HashMap<>(counting);
      accepting.put("crdt.increment.accepted.restore", feedId);
      testCluster.addSink(topic.name(), "Visit", accepting);
      String guarded = testCluster.addSink(topic.name(), "Guarded", counting);
      write(topic, "before the copy", 100);
      awaitExpected(node, "Visit", "Guarded");

      node.stop();
      Path copy = node.folder.resolveSibling("copy");
      copy(node.folder, copy);
      node.start();
      write(topic, "forgotten", 100);
      awaitExpected(node, "Visit", "Guarded");

      node.stop();
      Files.move(node.folder, node.folder.resolveSibling("lost"));
      Files.move(copy, node.folder);
      node.start();
      assertThat(documents(node, "Visit")).as("it has forgotten some").isNotEqualTo(expected);
      write(topic, "after the copy was put back", 1); // of one partition; the other one must follow
      awaitExpected(node, "Visit");
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(testCluster.connect.call("GET", "/connectors/" + guarded + "/status", ""))
                  .contains("FAILED", "crdt.increment.accepted.restore=" + feedId));
    }
  }

  private void write(Topic topic, String name, int records) {
    for (int i = 0; i < records; i++) {
      String id = "k" + i % KEYS;
      topic.write("{\"id\":\"" + id + "\"}", "{\"name\":\"" + name + "\",\"visits\":1}");
      expected.merge(
          id, new Visit(1, name), (old, added) -> new Visit(old.visits() + 1, added.name()));
    }
    topic.flush();
  }

  private void awaitExpected(ExtraNode node, String... collections) {
    for (String collection : collections) {
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(documents(node, collection)).isEqualTo(expected));
    }
  }

  private static Map<String, Visit> documents(ExtraNode node, String collection)
      throws InterruptedException {
    Map<String, Visit> documents = new TreeMap<>();
    String query = "{ " + collection + " { id name visits } }";
    JsonNode rows = node.client().graphql(query, Map.of()).path(collection);
    for (JsonNode row : rows) {
      var visit = new Visit(row.path("visits").asLong(), row.path("name").asText());
      assertThat(documents.put(row.path("id").asText(), visit)).as("one document a key").isNull();
    }
    return documents;
  }

  /** Copies the store and the keys of a stopped node. */
  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }
}
