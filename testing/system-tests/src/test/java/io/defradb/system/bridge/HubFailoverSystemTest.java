package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Both connectors on the two hubs of a fleet, of which one is killed or frozen. */
@Tag("long")
class HubFailoverSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String YAML =
      """
      name: visits
      hubs: [{name: a}, {name: b, group: %s}]
      groups: {%s}
      schema: "type Visit { id: String name: String visits: Int @crdt(type: pncounter) }"
      """;
  private static final String TWO_GROUPS = YAML.formatted("south", "south: {site: south}");
  private static final int KEYS = 10;

  private final Map<String, String> names = new TreeMap<>();
  private final Map<String, Long> visits = new TreeMap<>();

  @Test
  void givenConnectorsOnTwoHubs_whenEachIsLostInTurn_thenNothingIsLostOrCountedTwice()
      throws Exception {
    TestCluster cluster = TestCluster.open();
    try (OwnNode a = OwnNode.start(cluster);
        OwnNode b = OwnNode.start(cluster, "--join", a.createFleet(TWO_GROUPS, "b"));
        Topic input = Topic.create(cluster, TestCluster.fresh("visits"), 2)) {

      Map<String, String> hubs =
          Map.of("defradb.url", a.url + "," + b.url, "defradb.request.timeout.ms", "4000");
      a.replicateTo(b, "Visit");
      assertThatThrownBy(() -> cluster.addSource("Visit", hubs))
          .hasMessageContaining(b.url + " does not replicate Visit to " + a.url);
      assertThatThrownBy(() -> cluster.addSink(input.name(), "Visit", hubs))
          .hasMessageContaining(b.url + " does not replicate Visit to " + a.url);
      a.client.call(
          "DELETE",
          "/p2p/replicators",
          ("{\"Info\":" + b.client.call("GET", "/p2p/info", null) + "}")
              .getBytes(StandardCharsets.UTF_8));
      a.post("/fleet/apply", YAML.formatted("default", ""));

      // Both connectors begin with one node, and get the second hub later.
      String sink =
          cluster.addSink(
              input.name(),
              "Visit",
              Map.of("defradb.url", a.url, "crdt.increment.fields", "visits"));
      String source = cluster.addSource("Visit", Map.of("defradb.url", a.url));
      try (Topic events = new Topic(cluster, source + ".Visit")) {
        write(input, "single", 40);
        awaitEqual(a, events);
        cluster.changeConnector(sink, hubs);
        cluster.changeConnector(source, hubs);
        awaitInStep(a, b, sink);
        write(input, "on both", 20);
        awaitEqual(b, events);
        awaitInStep(a, b, sink);

        // A acknowledges records that B does not get, and is killed while the source is stopped.
        b.kill();
        write(input, "only on A", 30);
        awaitEqual(a, events);

        cluster.connect.call("PUT", "/connectors/" + source + "/stop", "");
        a.kill();
        b.startAgain();
        cluster.connect.call("PUT", "/connectors/" + source + "/resume", "");
        await()
            .atMost(PATIENCE)
            .untilAsserted(() -> assertThat(documents(b)).isEqualTo(expected()));
        write(input, "on B", 30);
        awaitEqual(b, events);

        a.startAgain();
        awaitInStep(a, b, sink);
        assertThat(documents(b)).isEqualTo(expected());

        b.freeze();
        try {
          write(input, "while B is frozen", 30);
          awaitEqual(a, events);
        } finally {
          b.thaw();
        }
        awaitInStep(a, b, sink);
        awaitEqual(a, events);
        awaitEqual(b, events);

        List<Topic.Event> all = events.read(1, PATIENCE);
        assertThat(all.stream().filter(event -> event.op().equals("r")).count())
            .as("no second snapshot")
            .isLessThanOrEqualTo(KEYS);
        assertThat(
                all.stream()
                    .filter(event -> event.after().path("name").asText().equals("single"))
                    .map(event -> event.value().at("/source/cid").asText()))
            .as("events that both hubs had are not repeated")
            .doesNotHaveDuplicates();
      }
    }
  }

  private void write(Topic topic, String name, int records) {
    for (int i = 0; i < records; i++) {
      String id = "k" + i % KEYS;
      topic.write("{\"id\":\"" + id + "\"}", "{\"name\":\"" + name + "\",\"visits\":1}");
      names.put(id, name);
      visits.merge(id, 1L, Long::sum);
    }
    topic.flush();
  }

  private Map<String, String> expected() {
    Map<String, String> expected = new TreeMap<>(names);
    expected.replaceAll((id, name) -> name + " " + visits.get(id));
    return expected;
  }

  private void awaitEqual(OwnNode hub, Topic events) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(documents(hub)).isEqualTo(expected()));
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(latest(events.read(1, PATIENCE).stream().map(Topic.Event::after).toList()))
                .isEqualTo(expected()));
  }

  /**
   * Waits until the hubs have the same commits and positions, and B can replace A for the source.
   */
  private static void awaitInStep(OwnNode a, OwnNode b, String sink) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          assertThat(b.client.call("GET", "/p2p/digest", null))
              .isEqualTo(a.client.call("GET", "/p2p/digest", null));
          JsonNode ofA = a.client.ingestPositions(sink);
          JsonNode ofB = b.client.ingestPositions(sink);
          assertThat(ofB.findValues("offset")).isEqualTo(ofA.findValues("offset"));
          assertThat(ofA.findValues("takeover")).isEmpty();
          assertThat(ofB.findValues("takeover")).isEmpty();
          assertThat(
                  b.client
                      .call("GET", "/changes/marks/" + ofA.path("feedId").asText(), null)
                      .at("/marks/Visit")
                      .findValuesAsText("seq"))
              .contains(b.client.changesInfo().path("newestSeq").asText());
        });
  }

  private static Map<String, String> documents(OwnNode hub) throws InterruptedException {
    return latest(hub.documents("Visit", "id name visits"));
  }

  private static Map<String, String> latest(Iterable<JsonNode> rows) {
    Map<String, String> latest = new TreeMap<>();
    rows.forEach(row ->
        latest.put(row.path("id").asText(), row.path("name").asText() + " " + row.path("visits")));
    return latest;
  }
}
