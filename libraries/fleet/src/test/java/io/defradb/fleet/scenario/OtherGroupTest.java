package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A hub writes documents that flow down to the devices of another group. */
class OtherGroupTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b, group: south}]
      groups: {south: {site: south}, default: {}}
      schema: "type Order { site: String n: Int } type Manual { site: String }"
      flows:
        - {collection: Order, direction: down, filter: "site = ${label.site}"}
        - {collection: Manual, direction: down}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember southHub = fleet.joinHub("hub-b");

  private static DocId create(SimulatedMember node, String type, String site) {
    return node.replica().create(type, "{\"site\":\"" + site + "\"}", EncryptionChoice.NONE);
  }

  @Test
  void givenAWriteForALabelOfAnotherGroup_thenItIsWithheldUntilItIsDeleted() {
    DocId stray = create(hub, "Order", "south");
    create(hub, "Order", "north");
    create(hub, "Manual", "south");

    fleet.awaitState(hub, "hub-a", State.FAILING);
    assertThat(hub.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.OTHER_GROUP, "Order", 1, List.of(stray)));

    hub.replica().delete("Order", stray);
    fleet.awaitState(hub, "hub-a", State.OK);
  }

  @Test
  void givenAWriteForADeviceOfTheDefaultGroup_thenOnlyThatWriteIsWithheld() {
    fleet.join("pump", "", Map.of("site", "north"));
    fleet.run(Duration.ofSeconds(30));
    DocId stray = create(southHub, "Order", "north");
    create(southHub, "Order", "south");

    fleet.awaitState(hub, "hub-b", State.FAILING);
    assertThat(southHub.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.OTHER_GROUP, "Order", 1, List.of(stray)));
  }

  @Test
  void givenMoreWritesThanAnEntryNames_whenAllAreDeleted_thenTheEntryEnds() {
    List<DocId> strays =
        IntStream.rangeClosed(0, NoticeStore.NAMED_MAX)
            .mapToObj(n ->
                hub.replica()
                    .create("Order", "{\"site\":\"south\",\"n\":" + n + "}", EncryptionChoice.NONE))
            .toList();
    fleet.awaitState(hub, "hub-a", State.FAILING);

    strays.forEach(docId -> hub.replica().delete("Order", docId));

    fleet.awaitState(hub, "hub-a", State.OK);
  }

  @Test
  void givenGroupsAndAFlowDown_thenThePlanWarns() {
    assertThat(hub.fleet().plan(YAML, Principal.NODE).warnings())
        .singleElement()
        .asString()
        .startsWith("Groups of hubs exchange no documents");
  }
}
