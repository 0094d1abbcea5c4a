package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.GroupRouting;
import io.defradb.db.Transaction;
import io.defradb.db.ingest.Ingest;
import io.defradb.db.ingest.IngestBatch;
import io.defradb.db.ingest.IngestOperation;
import io.defradb.db.ingest.SourcePartition;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two groups of hubs get the same records, as from one topic. */
class GroupRoutingTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b, group: far}]
      groups: {far: {site: [south]}}
      schema: |
        type Order { id: Int @key site: String n: Int }
        type Price { id: Int @key n: Int }
        type Stock { id: Int @key site: String }
        type Reading @key(fields: ["site", "id"]) { id: Int site: String }
        type Event { text: String }
      flows:
        - {collection: Order, direction: down, filter: 'site = ${label.site}'}
        - {collection: Price, direction: down}
        - {collections: [Stock, Reading], direction: up, filter: 'site = ${label.site}'}
        - {collection: Event, direction: up}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember far = fleet.joinHub("hub-b");
  private final SimulatedMember north = fleet.join("north", "", Map.of("site", "north"));
  private final SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
  private long offset;

  @BeforeEach
  void settle() {
    fleet.run(Duration.ofSeconds(30));
  }

  /** Returns the record's status in each group. A record without a document is a delete. */
  private List<String> send(String type, int id, String document) {
    var operation =
        new IngestOperation(
            document == null ? IngestOperation.Kind.DELETE : IngestOperation.Kind.UPSERT,
            type,
            offset++,
            new IngestOperation.ByKey(Bytes.utf8("{\"id\":" + id + "}"), false),
            document == null ? null : Bytes.utf8(document.replace('\'', '"')),
            null);
    var batch =
        new IngestBatch(
            new SourcePartition("sink", "", "orders", "", 0),
            false,
            List.of(operation),
            OptionalLong.empty(),
            "",
            "",
            -1,
            null,
            true);
    return Stream.of(fleet.hub, far)
        .map(hub ->
            new Ingest(hub.replica().database(), () -> "", () -> Instant.EPOCH)
                .apply(batch, Principal.ANONYMOUS)
                .outcomes()
                .get(0)
                .status()
                .text())
        .toList();
  }

  private static List<Integer> amounts(SimulatedMember member, String type) {
    return member.replica().state().get(type).stream()
        .filter(it -> !it.path("_deleted").asBoolean())
        .map(it -> it.get("n").asInt())
        .sorted()
        .toList();
  }

  private void assertQuiet() {
    fleet.run(Duration.ofMinutes(2));
    assertThat(fleet.hub.fleet().status().orElseThrow().members())
        .allSatisfy(it -> assertThat(it.state()).as("%s", it).isEqualTo(MemberStatus.State.OK));
  }

  @Test
  void givenRecordsForOneSiteAndForAll_thenEachReachesOnlyItsGroups() {
    assertThat(send("Order", 1, "{'site':'north','n':1}"))
        .containsExactly("created", "other_group");
    assertThat(send("Order", 2, "{'site':'south','n':2}"))
        .containsExactly("other_group", "created");
    assertThat(send("Order", 3, "{'site':'not yet known','n':3}")).containsOnly("created");
    assertThat(send("Price", 1, "{'n':4}")).containsOnly("created");

    assertQuiet();
    assertThat(amounts(north, "Order")).containsExactly(1);
    assertThat(amounts(south, "Order")).containsExactly(2);
    assertThat(amounts(south, "Price")).isEqualTo(amounts(north, "Price")).containsExactly(4);
    assertThatThrownBy(() -> send("Order", 1, "{'n':5}"))
        .hasMessageContaining("decides its group")
        .hasMessageContaining("site");
  }

  @Test
  void givenADocumentThatChangesItsSite_thenBothGroupsFollowItWithoutAnAlarm() {
    send("Order", 1, "{'site':'north','n':1}");
    settle();

    assertThat(send("Order", 1, "{'site':'south','n':2}")).containsExactly("updated", "created");

    assertQuiet();
    assertThat(amounts(south, "Order")).containsExactly(2);
    assertThat(send("Order", 1, null)).containsOnly("deleted");
  }

  @Test
  void givenASiteThatHasMoved_thenLaterRecordsChangeItsEarlierDocuments() {
    IntStream.range(0, 5).forEach(n -> send("Order", 1, "{'site':'north','n':" + n + "}"));
    send("Order", 2, "{'site':'north','n':20}");
    settle();
    SimulatedFleet.apply(fleet.hub, YAML.replace("[south]", "[south, north]"));
    assertQuiet();

    assertThat(amounts(far, "Order")).containsExactly(4, 20);

    send("Order", 1, "{'site':'north','n':9}");
    send("Order", 2, null);
    send("Order", 3, "{'site':'north','n':30}");

    assertQuiet();
    assertThat(amounts(north, "Order")).containsExactly(9, 30);
  }

  @Test
  void givenTheFlowsUp_thenOnlyTypesWhoseDocIdsLackTheSiteCanCollide() {
    Catalog catalog = far.replica().database().read(Transaction::catalog);
    GroupRouting routing = far.replica().database().groupRouting().orElseThrow();

    assertThat(catalog.active())
        .filteredOn(it -> !routing.separates(catalog, it))
        .extracting(CollectionVersion::name)
        .containsExactlyInAnyOrder("Stock", "Event", "Diary");
  }
}
