package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.SimulatedStaff.SDL;
import static io.defradb.replication.testing.SimulatedStaff.create;
import static io.defradb.replication.testing.SimulatedStaff.grant;
import static io.defradb.replication.testing.SimulatedStaff.review;
import static io.defradb.replication.testing.SimulatedStaff.revoke;
import static io.defradb.replication.testing.SimulatedStaff.shown;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.acp.StaffPolicy;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.Warning;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A revocation reaches every member that has a copy, also when the document no longer flows. */
@Tag("slow")
class FleetRevocationsTest {
  private static final String YAML =
      "name: firm\nhubs:\n  - name: hub-a\nschema: |\n  type Other { text: String } "
          + SDL.replace("POLICY", "staff")
          + "\npolicies:\n  staff:\n"
          + StaffPolicy.POLICY.indent(4)
          + "flows:\n  - {collection: Other, direction: both}\n";
  private static final String TWO_HUBS =
      YAML.replace("  - name: hub-a\n", "  - name: hub-a\n  - name: hub-b\n");
  private static final String FLOW = "  - {collection: Employee, direction: both}\n";

  /** Only its identity is used, as that of a person. */
  private SimulatedMember bob;

  private boolean bobReads(SimulatedMember node, DocId docId) {
    return review(node, new Principal(bob.did()), docId).isPresent();
  }

  private static boolean knowsOwner(SimulatedMember node, DocId docId) {
    return node.replica()
        .database()
        .read(it -> it.access().owner(it.catalog().requireByName("Employee"), docId) != null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "  - {collection: Employee, direction: both, filter: name = Eve}\n"})
  void givenAFlowThatHasEndedOrIsNarrower_whenTheHubRevokes_thenTheDeviceFollows(String flow) {
    var fleet = new SimulatedFleet(1, YAML + FLOW);
    bob = fleet.node("bob");
    SimulatedMember device = fleet.join("device", "device", Map.of());
    DocId ann = create(fleet.hub, "Ann", "diligent");
    grant(fleet.hub, ann, "colleague", bob);
    fleet.await("Bob reads on the device", () -> bobReads(device, ann));
    fleet.run(Duration.ofMinutes(1));
    SimulatedFleet.apply(fleet.hub, YAML + flow);
    fleet.run(Duration.ofMinutes(1));

    DocId later = create(fleet.hub, "Joe", "new");
    revoke(fleet.hub, later, "colleague", bob);
    revoke(fleet.hub, ann, "colleague", bob);

    fleet.await("Bob no longer reads on the device", () -> !bobReads(device, ann));
    assertThat(shown(device, "name")).containsExactly("Ann");
    assertThat(knowsOwner(device, later)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenARestoredHub_whenOnlyARelabelledDeviceKnowsARevocation_thenItReturns(boolean isOfHub) {
    var fleet =
        new SimulatedFleet(
            1, YAML + "  - {collection: Employee, direction: both, filter: 'name = ${label.who}'}");
    bob = fleet.node("bob");
    SimulatedMember device = fleet.join("device", "device", Map.of("who", "Ann"));
    SimulatedMember author = isOfHub ? fleet.hub : device;
    DocId ann = create(author, "Ann", "diligent");
    grant(author, ann, "colleague", bob);
    fleet.await("Bob reads on both", () -> bobReads(device, ann) && bobReads(fleet.hub, ann));
    SimulatedDisk.Copy backup = fleet.hub.disk().copy();
    revoke(author, ann, "colleague", bob);
    fleet.await("Bob reads on neither", () -> !bobReads(device, ann) && !bobReads(fleet.hub, ann));
    fleet
        .hub
        .fleet()
        .change(new MemberChange("device", "", Map.of("who", "Eve"), Set.of()), Confirmation.GIVEN);
    fleet.run(Duration.ofMinutes(1));

    fleet.hub.kill();
    fleet.hub.disk().restore(backup);
    fleet.hub.start();

    assertThat(bobReads(fleet.hub, ann)).isTrue();
    fleet.await("Bob no longer reads at the hub", () -> !bobReads(fleet.hub, ann));
  }

  @Test
  void givenRightsThatAHubHasPostponed_whenTheyApply_thenItsNoteEnds() {
    String flow = "  - {collection: Employee, direction: both, filter: 'name = ${label.who}'}";
    var fleet = new SimulatedFleet(1, YAML + flow);
    bob = fleet.node("bob");
    SimulatedMember device = fleet.join("device", "device", Map.of("who", "Ann"));
    DocId ann = create(fleet.hub, "Ann", "diligent");
    grant(fleet.hub, ann, "colleague", bob);
    fleet.await("Bob reads on the device", () -> bobReads(device, ann));
    Consumer<String> relabel =
        who ->
            fleet
                .hub
                .fleet()
                .change(
                    new MemberChange("device", "", Map.of("who", who), Set.of()),
                    Confirmation.GIVEN);
    fleet.network.part("device", "hub-a");
    relabel.accept("Eve");
    grant(device, ann, "colleague", fleet.node("joe"));
    fleet.network.join("device", "hub-a");
    fleet.await("the hub has a note", () -> !fleet.hub.replication().warnings().isEmpty());

    relabel.accept("Ann");

    fleet.await("the note has ended", () -> fleet.hub.replication().warnings().isEmpty());
  }

  @Test
  void givenARestoredHub_whenOnlyAReaderKnowsARevocation_thenTheHubWarnsUntilItIsRepeated() {
    var fleet = new SimulatedFleet(1, YAML + FLOW.replace("both", "down"));
    bob = fleet.node("bob");
    SimulatedMember device = fleet.join("device", "device", Map.of());
    DocId ann = create(fleet.hub, "Ann", "diligent");
    grant(fleet.hub, ann, "colleague", bob);
    fleet.await("Bob reads on the device", () -> bobReads(device, ann));
    SimulatedDisk.Copy backup = fleet.hub.disk().copy();
    revoke(fleet.hub, ann, "colleague", bob);
    fleet.run(Duration.ofMinutes(1));
    assertThat(notesOfHub(fleet)).isEmpty();

    fleet.hub.kill();
    fleet.hub.disk().restore(backup);
    fleet.hub.start();
    fleet.run(Duration.ofMinutes(1));
    assertThat(notesOfHub(fleet)).contains("rights_revoked_elsewhere", ann.text());

    revoke(fleet.hub, ann, "colleague", bob);
    fleet.await("the note has ended", () -> notesOfHub(fleet).isEmpty());
  }

  private static String notesOfHub(SimulatedFleet fleet) {
    return String.join("", SimulatedFleet.find(fleet.hub, "hub-a").orElseThrow().report().notes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", filter: name = Ann"})
  void givenAnEvictedDocument_whenItsDeviceGrantsAndRevokes_thenTheHubFollows(String filter) {
    var fleet =
        new SimulatedFleet(
            1,
            YAML
                + "  - {collection: Employee, direction: up"
                + filter
                + "}\nretention:\n  - {collection: Employee, evictAfter: 5s}\n",
            true);
    bob = fleet.node("bob");
    SimulatedMember device = fleet.join("device", "device", Map.of());
    DocId ann = create(device, "Ann", "diligent");
    fleet.await("the device has evicted it", () -> shown(device, "name").isEmpty());

    grant(device, ann, "colleague", bob);
    fleet.await("Bob reads at the hub", () -> bobReads(fleet.hub, ann));
    revoke(device, ann, "colleague", bob);
    fleet.await("Bob no longer reads at the hub", () -> !bobReads(fleet.hub, ann));
  }

  @Test
  void givenExpiredMarkers_thenADeviceKeepsOnlyTheRightsWithRevocations() {
    var fleet =
        new SimulatedFleet(
            1,
            YAML
                + "  - {collection: Employee, direction: up}\nretention:\n"
                + "  - {collection: Employee, evictAfter: 5s, maxSize: 1MB, writeOnce: true}\n",
            true);
    bob = fleet.node("bob");
    SimulatedMember device = fleet.join("device", "device", Map.of());
    DocId ann = create(device, "Ann", "diligent");
    DocId joe = create(device, "Joe", "new");
    grant(device, ann, "colleague", bob);
    grant(device, joe, "colleague", bob);
    revoke(device, joe, "colleague", bob);

    for (int round = 0; round < 8; round++) {
      for (int i = 0; i < 100; i++) {
        create(device, round + "/" + i, "");
      }
      fleet.await("the device has evicted them", () -> shown(device, "name").isEmpty());
    }
    fleet.await("the device has forgotten an owner", () -> !knowsOwner(device, ann));

    assertThat(knowsOwner(device, joe)).isTrue();
    assertThat(bobReads(fleet.hub, ann)).isTrue();
    var unused = device.replication().sync("Employee", List.of(ann.text()), null);
    fleet.await("the document has returned", () -> shown(device, "name").contains("Ann"));
    assertThat(bobReads(device, ann)).isTrue();
    assertThat(review(device, new Principal(fleet.node("eve").did()), ann)).isEmpty();
  }

  @Test
  void givenAMemberThatEndsItsDialOfARevokedDevice_thenTheDeviceReportsNoMissingCertificate() {
    var plants = new SimulatedFleet(1, SiteReadings.YAML);
    SimulatedMember revoked = plants.join("revoked", "", SiteReadings.NORTH);
    plants.hub.fleet().revoke("revoked", true, Confirmation.GIVEN);
    plants.run(Duration.ofMinutes(1));
    long before = revoked.fleet().status().orElseThrow().rejectedConnections();

    var dial = plants.hub.host().connect(revoked.addresses()).toCompletableFuture();
    plants.run(Duration.ofSeconds(30));

    assertThat(dial).isCompletedExceptionally();
    assertThat(revoked.fleet().status().orElseThrow().rejectedConnections()).isEqualTo(before);
  }

  /** A fleet in which hub-a, which is down, has lost the revocation of a device that is down. */
  private static final class LostRevocation {
    final SimulatedFleet fleet = new SimulatedFleet(1, TWO_HUBS);
    final SimulatedMember hub = fleet.hub;
    final SimulatedMember otherHub = fleet.joinHub("hub-b");
    final SimulatedMember device = fleet.join("device", "device", Map.of());

    LostRevocation() {
      write(device, "before");
      fleet.run(Duration.ofSeconds(10));
      SimulatedDisk.Copy backup = hub.disk().copy();
      fleet.run(Duration.ofMinutes(20)); // hub-b then has more contacts than the backup
      device.kill();
      hub.fleet().revoke("device", false, Confirmation.GIVEN);
      fleet.awaitState(otherHub, "device", State.REVOKED);
      hub.kill();
      hub.disk().restore(backup);
      fleet.run(Duration.ofSeconds(10));
    }

    List<String> findings(SimulatedMember viewer) {
      return SimulatedFleet.find(viewer, "device").orElseThrow().findings();
    }
  }

  private static DocId write(SimulatedMember node, String text) {
    return node.replica().create("Other", "{\"text\":\"" + text + "\"}", EncryptionChoice.NONE);
  }

  private static boolean has(SimulatedMember node, DocId docId) {
    return node.replica().database().read(it -> it.commits().heads(docId).isPresent());
  }

  @Test
  void givenAHubThatKnowsARevocation_whenARestoredHubStarts_thenItNeverAdmitsTheDevice() {
    var lost = new LostRevocation();
    lost.device.start();
    DocId forged = write(lost.device, "forged");

    lost.hub.start();
    var dial = lost.device.host().connect(lost.hub.addresses()).toCompletableFuture();
    lost.fleet.run(Duration.ofMinutes(1));

    assertThat(dial).isCompletedExceptionally();
    assertThat(has(lost.hub, forged)).isFalse();
    assertThat(lost.findings(lost.hub)).isEmpty();
    assertThat(lost.hub.replication().warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"connected", "gone", "restarted", "killed at once", "revoked again"})
  @Tag("long")
  void givenARevokedDeviceAtARestoredHub_whenTheRevocationReturns_thenItsAccessIsReported(
      String then) {
    var lost = new LostRevocation();
    lost.otherHub.kill();
    lost.hub.start();
    lost.device.start();
    DocId forged = write(lost.device, "forged");
    lost.fleet.await("the hub has the write", () -> has(lost.hub, forged));
    if (!then.equals("connected")) {
      lost.device.stop();
      lost.fleet.run(Duration.ofSeconds(then.equals("killed at once") ? 0 : 10));
    }
    if (then.equals("restarted") || then.equals("killed at once")) {
      lost.hub.kill();
      lost.hub.start();
    } else if (then.equals("revoked again")) {
      lost.hub.fleet().revoke("device", false, Confirmation.GIVEN);
    }

    lost.otherHub.start();
    lost.fleet.run(Duration.ofMinutes(1));

    for (SimulatedMember hub : List.of(lost.hub, lost.otherHub)) {
      assertThat(lost.findings(hub)).singleElement().asString().contains("after its revocation");
    }
    Warning warning = lost.hub.replication().warnings().get(0);
    assertThat(warning.cause()).isEqualTo("after_revocation");
    assertThat(warning.samples()).containsExactly(forged.text());
    lost.hub.fleet().acknowledge("hub-a", Set.of(warning.id()));
    lost.hub.stop();
    lost.hub.start();
    lost.fleet.run(Duration.ofMinutes(1));
    assertThat(lost.hub.replication().warnings()).isEmpty();
  }

  @Test
  void givenAHubThatHasRevokedADeadDevice_whenItIsRestored_thenNoAccessIsReported() {
    var fleet = new SimulatedFleet(1, TWO_HUBS);
    SimulatedMember otherHub = fleet.joinHub("hub-b");
    SimulatedMember device = fleet.join("device", "device", Map.of());
    fleet.run(Duration.ofSeconds(90));
    SimulatedDisk.Copy backup = fleet.hub.disk().copy();
    device.kill();
    fleet.run(Duration.ofMinutes(2));
    fleet.hub.fleet().revoke("device", false, Confirmation.GIVEN);
    fleet.run(Duration.ofMinutes(2));

    fleet.hub.kill();
    fleet.hub.disk().restore(backup);
    fleet.hub.start();
    fleet.run(Duration.ofMinutes(1));

    for (SimulatedMember viewer : List.of(fleet.hub, otherHub)) {
      assertThat(SimulatedFleet.find(viewer, "device").orElseThrow().findings())
          .noneMatch(it -> it.contains("after its revocation"));
    }
  }

  /** A fleet in which hub-b has revoked a device that is connected only to hub-a. */
  private static final class CutOffHub {
    final SimulatedFleet fleet = new SimulatedFleet(1, TWO_HUBS);
    final SimulatedMember hub = fleet.hub;
    final SimulatedMember otherHub = fleet.joinHub("hub-b");
    final SimulatedMember device;

    CutOffHub(Duration clockOffset) {
      hub.setClockOffset(clockOffset);
      fleet.network.part("device", "hub-b");
      device = fleet.join("device", "device", Map.of());
      write(device, "before");
      fleet.run(Duration.ofSeconds(90));
      fleet.network.part("hub-a", "hub-b");
      otherHub.fleet().revoke("device", false, Confirmation.GIVEN);
      fleet.run(Duration.ofSeconds(10));
    }

    void assertReportedAfterTheCut() {
      fleet.network.join("hub-a", "hub-b");
      fleet.run(Duration.ofMinutes(1));
      for (SimulatedMember viewer : List.of(hub, otherHub)) {
        assertThat(SimulatedFleet.find(viewer, "device").orElseThrow().findings())
            .singleElement()
            .asString()
            .contains("after its revocation, it may have");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -40, 40})
  void givenAHubThatIsCutOffBriefly_whenARevokedDeviceWritesThere_thenTheWriteIsReported(
      int clockOffsetSeconds) {
    var cut = new CutOffHub(Duration.ofSeconds(clockOffsetSeconds));
    DocId forged = write(cut.device, "forged");
    cut.fleet.await("the hub has the write", () -> has(cut.hub, forged));

    cut.assertReportedAfterTheCut();

    assertThat(cut.hub.replication().warnings())
        .flatExtracting(Warning::samples)
        .containsExactly(forged.text());
  }

  @Test
  void givenARevokedDeviceThatOnlyReads_whenItsHubRestartsUninformed_thenItsAccessIsReported() {
    var cut = new CutOffHub(Duration.ZERO);
    cut.hub.kill();
    cut.device.kill();
    cut.hub.start();

    cut.assertReportedAfterTheCut();

    assertThat(cut.hub.replication().warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {30, -30, 600})
  void givenHubsWhoseClocksDiffer_whenAConnectedDeviceIsRevoked_thenNoLateAccessIsReported(
      int clockOffsetSeconds) {
    var fleet = new SimulatedFleet(1, TWO_HUBS);
    SimulatedMember otherHub = fleet.joinHub("hub-b");
    fleet.join("device", "device", Map.of());
    fleet.run(Duration.ofMinutes(1));
    fleet.hub.setClockOffset(Duration.ofSeconds(clockOffsetSeconds));

    otherHub.fleet().revoke("device", false, Confirmation.GIVEN);
    fleet.awaitState(fleet.hub, "device", State.REVOKED);
    fleet.run(Duration.ofMinutes(1));

    assertThat(SimulatedFleet.find(fleet.hub, "device").orElseThrow().findings()).isEmpty();
  }

  @Test
  void givenARecentRevocation_whenAHubJoins_thenNoLateAccessIsReported() {
    var fleet = new SimulatedFleet(1, TWO_HUBS);
    write(fleet.join("device", "device", Map.of()), "before");
    fleet.run(Duration.ofSeconds(10));
    fleet.hub.fleet().revoke("device", false, Confirmation.GIVEN);
    fleet.run(Duration.ofSeconds(10));

    SimulatedMember newHub = fleet.joinHub("hub-b");
    fleet.run(Duration.ofMinutes(1));

    assertThat(SimulatedFleet.find(newHub, "device").orElseThrow().findings()).isEmpty();
    assertThat(newHub.replication().warnings()).isEmpty();
  }

  @Test
  void givenAConnectedDevice_whenItIsRevoked_thenNoLateAccessIsReported() {
    var plants = new SimulatedFleet(1, SiteReadings.YAML);
    plants.join("revoked", "", SiteReadings.NORTH);
    plants.hub.fleet().revoke("revoked", true, Confirmation.GIVEN);
    plants.run(Duration.ofMinutes(1));
    plants.hub.stop();
    plants.hub.start();
    plants.run(Duration.ofMinutes(1));

    assertThat(SimulatedFleet.find(plants.hub, "revoked").orElseThrow().findings()).isEmpty();
  }
}
