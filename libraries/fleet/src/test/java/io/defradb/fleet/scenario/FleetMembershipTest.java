package io.defradb.fleet.scenario;

import static io.defradb.fleet.testing.SimulatedFleet.find;
import static io.defradb.fleet.testing.SimulatedFleet.invite;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests joining, revoking, renewing and the hubs' view, with simulated nodes. */
@Tag("slow")
class FleetMembershipTest {
  private static final String YAML =
      """
      name: plants
      hubs:
        - name: hub-a
        - name: hub-b
      schema: |
        type Reading { site: String, value: Int }
      flows:
        - collection: Reading
          direction: both
          filter: site = ${label.site}
      """;
  private static final Map<String, String> NORTH = Map.of("site", "north");

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;

  private static DocId write(SimulatedMember node, String site, int value) {
    String json = "{\"site\":\"" + site + "\",\"value\":" + value + "}";
    return node.replica().create("Reading", json, EncryptionChoice.NONE);
  }

  private static int count(SimulatedMember node) {
    return node.replica().state().get("Reading").size();
  }

  private String rejection(SimulatedMember node) {
    fleet.await("the hub has responded", () -> node.joined().isDone());
    assertThat(node.joined()).isCompletedExceptionally();
    return node.joined().handle((done, failure) -> failure.getMessage()).join();
  }

  /** Dials a peer, and returns the error; empty if the peer is admitted. */
  private String dial(SimulatedMember from, SimulatedMember to) {
    var error =
        from.host()
            .connect(to.addresses())
            .handle((connection, failure) -> failure == null ? "" : failure.getMessage())
            .toCompletableFuture();
    fleet.await("the dial has ended", error::isDone);
    return error.join();
  }

  private void restart(SimulatedMember node) {
    node.kill();
    node.start();
  }

  @Test
  void givenTwoSites_whenDevicesJoinAndWrite_thenEachHasItsSiteAndTheHubHasAll() {
    SimulatedMember north = fleet.join("north", "", NORTH);
    SimulatedMember south = fleet.join("south", "", Map.of("site", "south"));
    write(north, "north", 1);
    write(south, "south", 2);
    write(hub, "north", 3);
    north.replica().create("Diary", "{\"text\":\"private\"}", EncryptionChoice.NONE);

    fleet.await("all has arrived", () -> count(hub) == 3 && count(north) == 2);
    fleet.awaitState(hub, "north", State.OK);
    assertThat(count(south)).isEqualTo(1);
    assertThat(hub.replica().state().get("Diary")).isEmpty();
    MemberStatus status = find(hub, "north").orElseThrow();
    assertThat(status.labels()).isEqualTo(NORTH);
    assertThat(status.report().description()).isEqualTo(1);
    assertThat(status.report().sentBytes()).isPositive();
  }

  @Test
  void givenATokenWithTwoUses_whenAThirdNodeTriesItAfterARestartOfTheHub_thenItIsRejected() {
    String token =
        hub.fleet()
            .invite(
                new Invitation.Request("", "", NORTH, 2, Duration.ofHours(1), ""),
                Confirmation.REQUIRED_IF_KNOWN)
            .token();
    SimulatedMember first = fleet.start("first", token);
    SimulatedMember second = fleet.start("second", token);
    fleet.await("both have joined", () -> first.joined().isDone() && second.joined().isDone());
    restart(hub);

    assertThat(rejection(fleet.start("third", token))).contains("used up").doesNotContain(token);
    restart(first);
    write(first, "north", 1);
    fleet.await("a member needs its token no more", () -> count(hub) == 1);
    assertThat(hub.fleet().status().orElseThrow().members()).hasSize(3);
  }

  @Test
  void givenAnExpiredOrDamagedOrForeignToken_whenJoining_thenTheErrorNamesTheCause() {
    String token =
        hub.fleet()
            .invite(
                new Invitation.Request("", "", NORTH, 1, Duration.ofMinutes(1), ""),
                Confirmation.REQUIRED_IF_KNOWN)
            .token();
    fleet.run(Duration.ofMinutes(2));
    assertThat(rejection(fleet.start("late", token))).contains("the token has expired");
    assertThatThrownBy(() -> fleet.start("cut", token.substring(0, token.length() - 3)))
        .hasMessageContaining("incomplete or damaged");

    SimulatedMember other = fleet.node("other");
    other.start();
    SimulatedFleet.apply(other, YAML);
    other.kill();
    other.useFleet(token);
    assertThatThrownBy(other::start).hasMessageContaining("another fleet");
  }

  @Test
  void givenAnInvitationWithoutTheLabelOfAFilter_whenIssued_thenItIsRejected() {
    assertThatThrownBy(() -> invite(hub, "", "", Map.of())).hasMessageContaining("site");
    assertThatThrownBy(() -> invite(hub, "", "sensor", NORTH)).hasMessageContaining("no such role");
    assertThatThrownBy(() -> invite(hub, "hub-c", "hub", Map.of())).hasMessageContaining("hub-b");
  }

  @Test
  void givenAHubThatIsDown_whenADeviceStartsWithAToken_thenItJoinsWhenTheHubReturns() {
    String token = invite(hub, "north", "", NORTH);
    hub.kill();
    SimulatedMember north = fleet.start("north", token);
    fleet.run(Duration.ofMinutes(5));
    assertThat(north.fleet().status().orElseThrow().members().get(0).report().problems().get(0))
        .contains("cannot be reached");
    hub.start();
    fleet.awaitState(hub, "north", State.OK);
  }

  @Test
  void givenARevocationThatOneDeviceKnows_whenTheHubIsDown_thenItSpreadsToItsNeighbour() {
    SimulatedMember informed = fleet.join("informed", "", NORTH);
    SimulatedMember neighbour = fleet.join("neighbour", "", NORTH);
    SimulatedMember stolen = fleet.join("stolen", "", NORTH);
    neighbour.kill();
    stolen.kill();
    SimulatedDisk.Copy unaware = stolen.disk().copy();
    hub.fleet().revoke("stolen", false, Confirmation.REQUIRED_IF_KNOWN);
    stolen.start();
    fleet.awaitState(stolen, "stolen", State.REVOKED);
    hub.kill();
    stolen.kill();
    stolen.disk().restore(unaware); // otherwise it would pass its revocation on itself
    stolen.start();
    fleet.network.part("neighbour", "informed");
    neighbour.start();
    assertThat(dial(stolen, neighbour)).isEmpty();

    fleet.network.join("neighbour", "informed");
    assertThat(dial(neighbour, informed)).isEmpty();
    fleet.await("it is cut off", () -> !stolen.host().isConnected(neighbour.id()));
    restart(neighbour);
    assertThat(dial(stolen, neighbour)).contains("revoked");
  }

  @Test
  void givenARevokedDevice_whenItsKeysAreUsedWithANewToken_thenItStaysOutAndItsNameIsFree() {
    SimulatedMember stolen = fleet.join("north", "", NORTH);
    hub.fleet().revoke("north", false, Confirmation.REQUIRED_IF_KNOWN);
    SimulatedMember wiped = fleet.node("wiped");
    wiped.useKeyOf(stolen);
    wiped.useFleet(invite(hub, "", "", NORTH));
    wiped.start();
    assertThat(rejection(wiped)).contains("revoked");

    fleet.start("replacement", invite(hub, "north", "", NORTH));
    fleet.awaitState(hub, "north", State.OK);
    assertThat(hub.fleet().status().orElseThrow().members())
        .extracting(MemberStatus::state)
        .containsExactly(State.OK, State.OK, State.REVOKED);
  }

  @Test
  void givenMonthsOffline_whenADeviceReturns_thenNeighboursRejectItUntilAHubHasRenewedIt() {
    SimulatedMember old = fleet.join("old", "", NORTH);
    SimulatedMember fresh = fleet.join("fresh", "", NORTH);
    for (SimulatedMember node : List.of(hub, old, fresh)) {
      node.setClockOffset(Duration.ofDays(100));
    }
    old.kill();
    SimulatedFleet.apply(hub, YAML.replace("value: Int", "value: Int, unit: String"));
    fleet.run(Duration.ofMinutes(6));
    fleet.network.part("old", "hub-a");
    old.start();
    write(old, "north", 1);
    assertThat(dial(old, fresh)).contains("expired");

    fleet.network.join("old", "hub-a");
    fleet.awaitState(hub, "old", State.OK);
    assertThat(find(hub, "old").orElseThrow().report().description()).isEqualTo(2);
    fleet.await("its write has arrived", () -> count(fresh) == 1);
    assertThat(dial(old, fresh)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-20_000, 20_000})
  void givenADeviceWithAWrongClock_whenItJoinsAndWrites_thenTheHubGetsItsDocuments(int days) {
    SimulatedMember node = fleet.node("north");
    node.setClockOffset(Duration.ofDays(days));
    node.useFleet(invite(hub, "north", "", NORTH));
    node.start();
    fleet.awaitState(hub, "north", State.OK);
    write(node, "north", 1);
    fleet.await("the document has arrived", () -> count(hub) == 1);
    fleet.run(Duration.ofSeconds(10));
    assertThat(find(hub, "north").orElseThrow().report().problems()).isEmpty();
  }

  @Test
  void givenTwoRunningNodesWithOneKey_whenBothReachTheHub_thenTheDeviceIsNamedAsCloned() {
    String token = invite(hub, "north", "", NORTH);
    SimulatedMember north = fleet.start("north", token);
    fleet.awaitState(hub, "north", State.OK);
    SimulatedMember copy = fleet.node("copy");
    copy.useKeyOf(north);
    copy.useIdentityOf(north);
    copy.useFleet(token);
    copy.start();
    fleet.awaitState(hub, "north", State.CLONED);
    copy.stop();
    fleet.awaitState(hub, "north", State.OK);
  }

  @Test
  void givenTwoHubs_whenADeviceStops_thenBothShowItAsSilentWithItsLastReportAfterARestart() {
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember north = fleet.join("north", "", NORTH);
    fleet.awaitState(hub, "north", State.OK);
    fleet.awaitState(second, "north", State.OK);
    fleet.awaitState(second, "hub-a", State.OK);
    north.kill();
    fleet.awaitState(hub, "north", State.SILENT);
    fleet.awaitState(second, "north", State.SILENT);

    fleet.run(Duration.ofHours(1));
    hub.kill();
    restart(second);
    MemberStatus status = find(second, "north").orElseThrow();
    assertThat(status.lastContact()).isBefore(Instant.parse("2026-01-01T00:30:00Z"));
    assertThat(status.report().description()).isEqualTo(1);
  }

  @Test
  void givenAHubThatWasDownForLong_whenItReturns_thenTheOtherHubSendsItsChangesAtOnce() {
    SimulatedMember other = fleet.joinHub("hub-b");
    for (int outage = 1; outage <= 3; outage++) {
      hub.kill();
      write(other, "north", outage);
      fleet.run(Duration.ofMinutes(3));
      hub.start();
      fleet.run(Duration.ofSeconds(3));

      assertThat(count(hub)).isEqualTo(outage);
    }
  }

  @Test
  void givenTheKeyIsOffline_whenOperating_thenOnlyChangesOfHubsNeedIt() {
    String key = hub.fleet().exportKey();
    hub.fleet().removeKey(key);
    assertThat(hub.fleet().status().orElseThrow().hasKey()).isFalse();
    fleet.join("north", "", NORTH);
    SimulatedFleet.apply(hub, YAML.replace("value: Int", "value: Int, unit: String"));
    hub.fleet().revoke("north", false, Confirmation.REQUIRED_IF_KNOWN);
    assertThatThrownBy(() -> fleet.joinHub("hub-b")).hasMessageContaining("key is not on this hub");

    hub.fleet().importKey(key + "\r\n");
    fleet.joinHub("hub-b");
    fleet.awaitState(hub, "hub-b", State.OK);
  }

  @Test
  void givenAStolenHub_whenTheKeyIsReplacedAndTheHubRevoked_thenItsDevicesMoveAndItsKeyIsVoid() {
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember north = fleet.join("north", "", NORTH);
    SimulatedMember gone = fleet.join("gone", "", NORTH);
    hub.fleet().revoke("gone", false, Confirmation.REQUIRED_IF_KNOWN);
    fleet.awaitState(second, "gone", State.REVOKED);
    String key = hub.fleet().exportKey();
    north.kill();
    for (SimulatedMember node : List.of(second, gone)) {
      fleet.network.part("hub-a", node.name());
    }
    fleet.network.part("north", "hub-b");
    second.fleet().importKey(key);
    second.fleet().replaceKey();
    second.fleet().revoke("hub-a", true, Confirmation.REQUIRED_IF_KNOWN);
    assertThatThrownBy(() -> second.fleet().importKey(key)).hasMessageContaining("replaced");

    north.start();
    fleet.await("it uses the stolen hub", () -> north.host().isConnected(hub.id()));
    fleet.run(Duration.ofMinutes(1));
    fleet.network.join("north", "hub-b");
    fleet.run(Duration.ofMinutes(61));
    assertThat(north.host().isConnected(hub.id())).isFalse();
    write(north, "north", 1);
    fleet.await("the other hub gets its writes", () -> count(second) == 1);
    SimulatedMember late = fleet.start("late", invite(second, "late", "", NORTH));
    fleet.awaitState(second, "late", State.OK);
    assertThat(dial(late, north)).isEmpty();
    assertThat(dial(gone, late)).contains("revoked");
    assertThat(dial(hub, late)).contains("revoked");
  }

  @Test
  void givenAnIdleDevice_whenAnHourPasses_thenItsLinkCarriesLessThan50Kilobytes() {
    fleet.joinHub("hub-b");
    SimulatedMember north = fleet.join("north", "", NORTH);
    fleet.run(Duration.ofMinutes(10));
    long before = north.exchangedBytes();
    fleet.run(Duration.ofHours(2));
    long after = north.exchangedBytes();
    assertThat((after - before) / 2).isBetween(1L, 50_000L);
  }

  @Test
  void givenATokenOfAHubOfAnotherGroup_whenTheDeviceHasJoined_thenTheStatusNamesItsOwnHub() {
    SimulatedFleet.apply(
        hub, YAML.replace("name: hub-b", "{name: hub-b, group: n}") + "groups: {n: {site: north}}");
    fleet.joinHub("hub-b");
    SimulatedMember north = fleet.join("north", "", NORTH);

    fleet.run(Duration.ofSeconds(20));

    assertThat(find(north, "north").orElseThrow().hub()).isEqualTo("hub-b");
    assertThat(find(hub, "north").orElseThrow())
        .returns("hub-b", MemberStatus::hub)
        .returns(State.OK, MemberStatus::state);
  }
}
