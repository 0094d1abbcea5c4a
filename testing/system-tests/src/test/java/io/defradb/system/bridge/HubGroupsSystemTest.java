package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.client.NodeClient;
import io.defradb.connect.sink.DefraSinkConnector;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.transform.OutboxRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connectors with several groups of hubs. */
@Tag("long")
class HubGroupsSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String YAML =
      """
      name: plants
      hubs: [{name: a, group: north}, {name: b, group: south}]
      groups: {north: {site: north}, south: {site: south}}
      schema: "type Order { id: String @key site: String }"
      flows: [{collection: Order, direction: down, filter: 'site = ${label.site}'}]
      """;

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
            .until(() ->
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

  @Test
  @Proves(of = DefraSinkConnector.class, value = "defradb.skip.other.groups")
  @Proves(of = DefraSourceConnector.class, value = "include.group")
  void givenOneTopicForTwoGroups_whenEachHasASink_thenARecordReturnsOnlyFromItsGroup()
      throws Exception {
    TestCluster cluster = TestCluster.open();
    try (OwnNode north = OwnNode.start(cluster);
        OwnNode south = OwnNode.start(cluster, "--join", north.createFleet(YAML, "b"));
        Topic orders = Topic.create(cluster, TestCluster.fresh("orders"), 1)) {
      await().atMost(PATIENCE).ignoreExceptions().until(() -> hasOrders(south));
      for (OwnNode hub : List.of(north, south)) {
        cluster.addSink(
            orders.name(),
            "Order",
            Map.of("defradb.url", hub.url, "defradb.skip.other.groups", "true"));
      }
      String source =
          cluster.addSource(
              "Order",
              Map.of(
                  "defradb.groups",
                  "north,south",
                  "defradb.group.north.url",
                  north.url,
                  "defradb.group.south.url",
                  south.url,
                  "include.group",
                  "true"));
      // No group names the last site, so both store its record, after they have read the others.
      for (String site : List.of("north", "south", "west")) {
        orders.write("{\"id\":\"" + site + "\"}", "{\"site\":\"" + site + "\"}");
      }
      orders.flush();

      try (Topic events = new Topic(cluster, source + ".Order")) {
        assertThat(events.read(4, PATIENCE))
            .map(it -> it.after().path("site").asText() + " at " + group(it))
            .containsExactlyInAnyOrder(
                "north at north", "south at south", "west at north", "west at south");
      }
    }
  }

  @Test
  void givenAnOutbox_whenItsDeviceBringsItToAnotherGroup_thenEachMessageIsSentOnce()
      throws Exception {
    TestCluster cluster = TestCluster.open();
    String type = TestCluster.fresh("moved");
    try (OwnNode north = OwnNode.start(cluster);
        OwnNode south = OwnNode.start(cluster);
        OwnNode device = OwnNode.start(cluster);
        Topic messages = Topic.create(cluster, "outbox.event." + type, 1)) {
      for (OwnNode node : List.of(north, south, device)) {
        node.client.addSchema(
            "type Outbox { aggregatetype: String aggregateid: String payload: String }");
      }
      cluster.addSource(
          "Outbox",
          Map.of(
              "defradb.groups",
              "north,south",
              "defradb.group.north.url",
              north.url,
              "defradb.group.south.url",
              south.url,
              "transforms",
              "outbox",
              "transforms.outbox.type",
              OutboxRouter.class.getName()));
      device.replicateTo(north, "Outbox");
      send(device, type, "north");
      send(south, type, "south");
      assertThat(messages.read(2, PATIENCE)).as("both groups stream").hasSize(2);
      List<String> sent = new ArrayList<>(IntStream.range(0, 20).mapToObj(n -> "m" + n).toList());
      for (String payload : sent) {
        send(device, type, payload);
      }
      assertThat(messages.read(22, PATIENCE)).hasSize(22);

      device.replicateTo(south, "Outbox");
      await().atMost(PATIENCE).until(() -> south.documents("Outbox", "payload").size() == 22);
      send(south, type, "last");
      sent.add("last");

      assertThat(messages.read(23, PATIENCE).stream().skip(2).map(it -> it.value().asText()))
          .containsExactlyElementsOf(sent);
    }
  }

  private static void send(OwnNode node, String type, String payload) throws InterruptedException {
    node.client.graphql(
        "mutation { create_Outbox(input: {aggregatetype: \"%s\", aggregateid: \"a\", payload: \"%s\"}) { _docID } }"
            .formatted(type, payload),
        Map.of());
  }

  private static boolean hasOrders(OwnNode hub) throws InterruptedException {
    return hub.client.call("GET", "/collections", null).toString().contains("Order");
  }

  private static String group(Topic.Event event) {
    return event.value().at("/source/group").asText();
  }

  private static void create(NodeClient node, String collection, String name)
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
