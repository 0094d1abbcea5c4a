package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.SimulatedStaff.OWNER;
import static io.defradb.replication.testing.SimulatedStaff.SDL;
import static io.defradb.replication.testing.SimulatedStaff.create;
import static io.defradb.replication.testing.SimulatedStaff.grant;
import static io.defradb.replication.testing.SimulatedStaff.review;
import static io.defradb.replication.testing.SimulatedStaff.revoke;
import static io.defradb.replication.testing.SimulatedStaff.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.acp.StaffPolicy;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hub finds the rights for a device by its partition, and misses none. */
@Tag("slow")
class PartitionedRightsTest {
  private static final int HISTORY = 400;

  /** Both sides list the owner of each document. Naming its commit would add 160 bytes. */
  private static final int RIGHTS_BYTES = 230;

  private static final String YAML =
      "name: firm\nhubs: [{name: hub-a}, {name: hub-b}]\nschema: |\n "
          + SDL.replace("POLICY", "staff")
          + "\npolicies:\n  staff:\n"
          + StaffPolicy.POLICY.indent(4)
          + "flows: [{collection: Employee, direction: both, filter: 'name = ${label.who}'}]";

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);

  /** Only its identity is used, as that of a person. */
  private final SimulatedMember bob = fleet.node("bob");

  private int others;

  private SimulatedMember join(String who) {
    return fleet.join(who.toLowerCase(Locale.ROOT), "", Map.of("who", who));
  }

  private boolean bobReads(SimulatedMember node, DocId docId) {
    return review(node, new Principal(bob.did()), docId).isPresent();
  }

  private DocId share(String name) {
    DocId docId = create(fleet.hub, name, "diligent");
    grant(fleet.hub, docId, "colleague", bob);
    return docId;
  }

  private void shareOthers(int count) {
    for (int i = 0; i < count; i++) {
      set(fleet.hub, share("Other " + others++), "{'grade': 2}");
    }
    fleet.run(Duration.ofSeconds(10));
  }

  @Test
  void givenSharedDocumentsOfOtherPartitions_whenADeviceJoins_thenTheyAreNotRead() {
    shareOthers(250);

    assertThat(readsOfJoin("Ann")).isLessThan(250);
  }

  private long readsOfJoin(String who) {
    DocId docId = share(who);
    fleet.run(Duration.ofMinutes(1));
    return fleet
        .hub
        .disk()
        .countReads(() -> {
          SimulatedMember device = join(who);
          fleet.await("Bob reads on the device", () -> bobReads(device, docId));
          fleet.run(Duration.ofSeconds(30));
          device.stop();
        });
  }

  @Test
  void givenAHistory_whenADeviceSwitchesHubs_thenOnlyRightsAreListedAndARevocationArrives() {
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.network.part("ann", "hub-b");
    SimulatedMember device = join("Ann");
    DocId docId = share("Ann");
    for (int i = 0; i < HISTORY; i++) {
      device
          .replica()
          .create(
              OWNER, "Employee", "{\"name\":\"Ann\",\"grade\":" + i + "}", EncryptionChoice.NONE);
      if (i >= HISTORY - 9) { // a device stores its positions several times per hour
        fleet.run(Duration.ofMinutes(5));
      }
    }
    fleet.hub.kill();
    revoke(second, docId, "colleague", bob);
    assertThat(bobReads(device, docId)).isTrue();
    long before = device.exchangedBytes();

    fleet.network.join("ann", "hub-b");
    fleet.await("Bob no longer reads on the device", () -> !bobReads(device, docId));
    fleet.run(Duration.ofSeconds(10));

    assertThat(device.exchangedBytes() - before).isLessThan(HISTORY * RIGHTS_BYTES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"connected", "offline", "failover"})
  void givenADocumentThatHasLeftThePartition_whenARightIsRevoked_thenItsCopyFollows(String way) {
    fleet.joinHub("hub-b");
    fleet.network.part("ann", "hub-b");
    SimulatedMember device = join("Ann");
    DocId docId = share("Ann");
    fleet.await("Bob reads on the device", () -> bobReads(device, docId));
    set(fleet.hub, docId, "{'name': 'Eve'}");
    shareOthers(10);
    assertThat(bobReads(device, docId)).isTrue();
    if (!way.equals("connected")) {
      device.stop();
    }
    shareOthers(10);

    revoke(fleet.hub, docId, "colleague", bob);
    shareOthers(10);
    if (way.equals("failover")) {
      fleet.hub.kill();
      fleet.network.join("ann", "hub-b");
    }
    if (!way.equals("connected")) {
      device.start();
    }

    fleet.await("Bob no longer reads on the device", () -> !bobReads(device, docId));
  }
}
