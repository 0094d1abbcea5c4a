package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.sink.DefraSinkConnector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SinkSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static TestCluster testCluster;

  @BeforeAll
  static void open() throws Exception {
    testCluster = TestCluster.open();
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "crdt.increment.fields")
  void givenUpsertsAndDeletes_whenTheWorkerIsKilledMidway_thenTheDocumentsEqualTheTopicsLastValues()
      throws Exception {
    String collection = collection("name: String visits: Int @crdt(type: pncounter)");
    try (Topic topic = Topic.create(testCluster, TestCluster.fresh("records"), 2)) {
      String sink =
          testCluster.addSink(topic.name(), collection, Map.of("crdt.increment.fields", "visits"));
      Map<String, String> names = new TreeMap<>();
      Map<String, Long> visits = new HashMap<>();
      var random = new Random(42);
      for (int round = 0; round < 3; round++) {
        for (int i = 0; i < 500; i++) {
          String id = "u" + random.nextInt(200);
          String name = "name " + random.nextInt(1000);
          topic.write("{\"id\":\"" + id + "\"}", "{\"name\":\"" + name + "\",\"visits\":1}");
          names.put(id, name);
          visits.merge(id, 1L, Long::sum);
        }
        topic.flush();
        if (round == 0) {
          await().atMost(PATIENCE).until(() -> documents(collection, "name").size() > 0);
          testCluster.killWorker();
          testCluster.startWorker();
        }
        if (round == 1) {
          testCluster.killNode();
          testCluster.startNode();
        }
      }
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(documents(collection, "name")).isEqualTo(names));
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(numbers(collection, "visits")).isEqualTo(visits));
      rewind(sink);
      topic.write("{\"id\":\"last\"}", "{\"name\":\"after the replay\",\"visits\":1}");
      topic.flush();
      names.put("last", "after the replay");
      visits.put("last", 1L);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(documents(collection, "name")).isEqualTo(names));
      assertThat(numbers(collection, "visits")).isEqualTo(visits);
      assertThat(documents(collection, "name")).isEqualTo(names);
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "crdt.increment.idempotent")
  void givenLostPositions_whenRecordsAreRepeated_thenIdempotentIncrementsCountOnce()
      throws Exception {
    String once = collection("visits: Int @crdt(type: pncounter)");
    String twice = collection("visits: Int @crdt(type: pncounter)");
    try (Topic topic = Topic.create(testCluster, TestCluster.fresh("records"), 1)) {
      topic.write("{\"id\":\"a\"}", "{\"visits\":2}");
      topic.flush();
      for (String collection : List.of(once, twice)) {
        String sink =
            testCluster.addSink(
                topic.name(),
                collection,
                Map.of(
                    "crdt.increment.fields", "visits",
                    "crdt.increment.idempotent", String.valueOf(collection.equals(once)),
                    "defradb.node.change.mode", "replay"));
        await().atMost(PATIENCE).until(() -> numbers(collection, "visits").containsKey("a"));
        testCluster.node.forgetIngestPosition(sink, topic.name(), 0);
      }
      topic.write("{\"id\":\"b\"}", "{\"visits\":1}");
      topic.flush();
      for (String collection : List.of(once, twice)) {
        await().atMost(PATIENCE).until(() -> numbers(collection, "visits").containsKey("b"));
      }
      assertThat(numbers(once, "visits")).isEqualTo(Map.of("a", 2L, "b", 1L));
      assertThat(numbers(twice, "visits")).isEqualTo(Map.of("a", 4L, "b", 1L));
    }
  }

  @Test
  void givenAKeyDeletedAndBack_whenRead_thenOneDocumentLives() throws Exception {
    String collection = collection("name: String generation: Int");
    try (Topic topic = Topic.create(testCluster, TestCluster.fresh("records"), 1)) {
      testCluster.addSink(topic.name(), collection, Map.of());
      topic.write("{\"id\":\"a\"}", "{\"name\":\"first\"}");
      topic.write("{\"id\":\"a\"}", null);
      topic.write("{\"id\":\"a\"}", "{\"name\":\"second\"}");
      topic.write("{\"id\":\"b\"}", "{\"name\":\"other\"}");
      topic.flush();
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(documents(collection, "name"))
                  .isEqualTo(Map.of("a", "second", "b", "other")));
    }
  }

  @Test
  void givenPoisonRecords_whenErrorsAreTolerated_thenOnlyTheyAreDeadLettersWithTheReason()
      throws Exception {
    String collection = collection("name: String age: Int");
    try (Topic topic = Topic.create(testCluster, TestCluster.fresh("records"), 1);
        Topic dead = Topic.create(testCluster, TestCluster.fresh("dead"), 1)) {
      testCluster.addSink(
          topic.name(),
          collection,
          Map.of(
              "errors.tolerance", "all",
              "errors.deadletterqueue.topic.name", dead.name(),
              "errors.deadletterqueue.topic.replication.factor", "1",
              "errors.deadletterqueue.context.headers.enable", "true"));
      for (int i = 0; i < 100; i++) {
        String age = i % 10 == 3 ? "\"old\"" : String.valueOf(i);
        topic.write("{\"id\":\"p" + i + "\"}", "{\"name\":\"n\",\"age\":" + age + "}");
      }
      topic.write("{\"id\":\"p100\"}", "{\"colour\":\"red\"}");
      topic.flush();
      List<Topic.Event> letters = dead.read(11, PATIENCE);
      assertThat(letters).hasSize(11);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(documents(collection, "name")).hasSize(90));
    }
  }

  /** Stops the sink and deletes its consumer group, so that it receives all records again. */
  private static void rewind(String sink) throws Exception {
    testCluster.connect.call("PUT", "/connectors/" + sink + "/stop", "");
    await()
        .atMost(PATIENCE)
        .until(() ->
            testCluster
                .connect
                .call("GET", "/connectors/" + sink + "/status", "")
                .contains("STOPPED"));
    await() // until then its tasks may still be ending
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(testCluster.connect.call("DELETE", "/connectors/" + sink + "/offsets", ""))
                .as("by Connect it is refused, because the node would pass the records over")
                .contains("defradb.position.adopt=true"));
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", testCluster.settings.kafkaAddress()))) {
      List<String> group = List.of("connect-" + sink);
      await()
          .atMost(PATIENCE)
          .ignoreExceptionsMatching(e -> e.getCause() instanceof GroupNotEmptyException)
          .until(() -> {
            admin.deleteConsumerGroups(group).all().get(60, TimeUnit.SECONDS);
            return true;
          });
    }
    testCluster.connect.call("PUT", "/connectors/" + sink + "/resume", "");
    await().atMost(PATIENCE).until(() -> testCluster.connect.isRunning(sink));
  }

  private static String collection(String fields) throws Exception {
    String name = TestCluster.fresh("Thing");
    testCluster.node.addSchema("type " + name + " { id: String " + fields + " }");
    return name;
  }

  private static Map<String, String> documents(String collection, String field) throws Exception {
    Map<String, String> values = new TreeMap<>();
    for (JsonNode document : testCluster.documents(collection, "id " + field)) {
      assertThat(values.put(document.path("id").asText(), document.path(field).asText())).isNull();
    }
    return values;
  }

  private static Map<String, Long> numbers(String collection, String field) throws Exception {
    Map<String, Long> values = new HashMap<>();
    for (JsonNode document : testCluster.documents(collection, "id " + field)) {
      values.put(document.path("id").asText(), document.path(field).asLong());
    }
    return values;
  }
}
