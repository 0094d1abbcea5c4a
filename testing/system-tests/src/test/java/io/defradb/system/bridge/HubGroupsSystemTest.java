package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.client.DefraClient;
import io.defradb.connect.source.DefraSourceConnector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One source connector that reads several hub groups. */
@Tag("long")
class HubGroupsSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @Test
  @Proves(of = DefraSourceConnector.class, value = "defradb.groups")
  void givenASourceOfOneNode_whenAGroupAndThenATaskAreAdded_thenEachDocumentIsSentOnce()
      throws Exception {
    TestCluster cluster = TestCluster.open();
    String site = TestCluster.fresh("Site");
    try (ExtraNode north = ExtraNode.start(cluster, Map.of())) {
      cluster.node.addSchema("type " + site + " { name: String }");
      north.client().addSchema("type " + site + " { name: String }");
      create(cluster.node, site, "first");
      create(north.client(), site, "north");
      String source = cluster.addSource(site, Map.of());
      try (Topic topic = new Topic(cluster, source + "." + site)) {
        assertThat(names(topic, 1)).containsExactly("first");

        cluster.changeConnector(
            source, Map.of("defradb.groups", "north", "defradb.group.north.url", north.url()));
        create(cluster.node, site, "second");
        assertThat(names(topic, 3)).containsExactlyInAnyOrder("first", "north", "second");

        cluster.changeConnector(source, Map.of("tasks.max", "2"));
        await()
            .atMost(PATIENCE)
            .until(
                () ->
                    cluster
                        .connect
                        .call("GET", "/connectors/" + source + "/status", "")
                        .contains("\"id\":1"));
        create(cluster.node, site, "third");
        create(north.client(), site, "further north");
        assertThat(names(topic, 5))
            .containsExactlyInAnyOrder("first", "north", "second", "third", "further north");
      }
    }
  }

  private static void create(DefraClient node, String collection, String name)
      throws InterruptedException {
    node.graphql(
        "mutation { create_" + collection + "(input: {name: \"" + name + "\"}) { _docID } }",
        Map.of());
  }

  private static List<String> names(Topic topic, int count) throws Exception {
    return topic.read(count, PATIENCE).stream()
        .map(event -> event.after().path("name").asText())
        .toList();
  }
}
