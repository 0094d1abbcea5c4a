package io.defradb.fleet.scenario;

import static io.defradb.fleet.testing.SimulatedFleet.apply;
import static io.defradb.fleet.testing.SimulatedFleet.find;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a restore of a member does not conceal the undelivered writes of its last report. */
@Tag("slow")
class RestoredAccountTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: "type State { name: String @key site: String value: Int }"
      flows: [{collection: State, direction: up, filter: 'site = north'}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final SimulatedMember hub = fleet.hub;
  private final SimulatedMember pump = fleet.join("pump", "", Map.of());

  private DocId create(String name, String site) {
    String json = "{\"name\":\"%s\",\"site\":\"%s\"}".formatted(name, site);
    return pump.replica().create("State", json, EncryptionChoice.NONE);
  }

  private List<String> create(String prefix, int count, String site) {
    return IntStream.range(0, count).mapToObj(i -> create(prefix + i, site).text()).toList();
  }

  private int countAtHub() {
    return hub.replica().state().getOrDefault("State", Set.of()).size();
  }

  private MemberReport report() {
    return find(hub, "pump").orElseThrow().report();
  }

  private MemberAccount account() {
    return report().account();
  }

  private List<String> entries() {
    return account().entries().stream().map(it -> it.reason() + " " + it.count()).toList();
  }

  private void settle() {
    fleet.run(Duration.ofMinutes(1));
  }

  private SimulatedDisk.Copy backUp() {
    settle();
    return pump.disk().copy();
  }

  private void restore(SimulatedDisk.Copy backup) {
    pump.kill();
    pump.disk().restore(backup);
    pump.start();
  }

  /** Stops at the first moment at which the condition holds. */
  private void runUntil(BooleanSupplier isSo) {
    assertThat(fleet.network.schedule().runUntil(isSo, Duration.ofMinutes(5))).isTrue();
  }

  @Test
  void givenWithheldAndLostWrites_whenRestored_thenTheyAreLostUntilAcknowledged() {
    SimulatedMember second = fleet.joinHub("hub-b");
    DocId deleted = create("pump", "north");
    SimulatedDisk.Copy backup = backUp();
    hub.replica().delete("State", deleted);
    pump.replica().update("State", deleted, "{\"value\":1}");
    List<String> withheld = create("a", 3, "North");
    settle();
    assertThat(entries()).containsExactly("deleted_document 1", "outside_filter 3");

    for (int i = 0; i < 2; i++) {
      restore(backup);
      settle();

      assertThat(entries()).containsExactly("deleted_document 1", "restored_backlog 3");
      assertThat(account().entries().get(1).samples())
          .containsExactlyInAnyOrderElementsOf(withheld);
      fleet.awaitState(second, "pump", State.FAILING);
    }
    hub.fleet().acknowledge("pump", account().ids());
    settle();
    restore(backup);
    settle();
    assertThat(find(hub, "pump").orElseThrow().state()).isEqualTo(State.OK);
  }

  @Test
  void givenABackupWithSomeWithheldWrites_whenRestored_thenOnlyTheOthersAreLost() {
    create("a", 6, "North");
    SimulatedDisk.Copy backup = backUp();
    create("b", 2, "North");
    settle();

    restore(backup);
    settle();

    assertThat(entries()).containsExactly("restored_backlog 2", "outside_filter 6");
  }

  @Test
  void givenALostEditOfAWithheldDocument_whenTheDeviceWritesAgain_thenTheLossIsShown() {
    DocId edited = create("a", "North");
    SimulatedDisk.Copy backup = backUp();
    pump.replica().update("State", edited, "{\"value\":1}");
    create("b", "North");
    settle();

    restore(backup);
    create("c", 2, "North");
    settle();

    assertThat(account().entries())
        .extracting(AccountEntry::reason)
        .containsExactly("restored_backlog", "outside_filter");
  }

  @Test
  void givenABackupWithAllWithheldWrites_whenRestored_thenNothingIsLost() {
    create("a", 3, "North");
    SimulatedDisk.Copy backup = pump.disk().copy();
    create("b", 3, "north");
    settle();

    restore(backup);
    settle();

    assertThat(entries()).containsExactly("outside_filter 3");
  }

  @Test
  void givenWritesThatWereAcknowledgedWhileTheDeviceWasDown_whenRestored_thenItIsOk() {
    SimulatedDisk.Copy backup = backUp();
    create("a", 3, "North");
    settle();
    pump.kill();
    hub.fleet().acknowledge("pump", account().ids());

    pump.disk().restore(backup);
    pump.start();
    settle();

    assertThat(find(hub, "pump").orElseThrow().state()).isEqualTo(State.OK);
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  @Tag("long")
  void givenAHubsReportedBacklog_whenItStartsAgain_thenOnlyARestoreLosesIt(
      boolean isFirstHub, boolean isRestored) {
    SimulatedMember second = fleet.joinHub("hub-b");
    SimulatedMember writer = isFirstHub ? hub : second;
    SimulatedMember other = isFirstHub ? second : hub;
    String name = isFirstHub ? "hub-a" : "hub-b";
    settle();
    SimulatedDisk.Copy backup = writer.disk().copy();
    fleet.network.limitRate(20_000);
    var random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      String json = "{\"name\":\"" + new BigInteger(4_000, random).toString(36) + "\"}";
      writer.replica().create("State", json, EncryptionChoice.NONE);
    }
    runUntil(() -> find(other, name).orElseThrow().report().backlog() > 0);

    writer.kill();
    fleet.network.limitRate(10_000_000);
    if (isRestored) {
      writer.disk().restore(backup);
    }
    writer.start();
    fleet.run(Duration.ofMinutes(3));

    assertThat(other.replica().state().getOrDefault("State", Set.of()).size() < 1_000)
        .isEqualTo(isRestored);
    assertThat(find(other, name).orElseThrow().report().account().entries())
        .extracting(AccountEntry::reason)
        .isEqualTo(isRestored ? List.of("restored_backlog") : List.of());
  }

  @Test
  void givenAHubsBacklogThatADeviceHas_whenTheHubIsRestored_thenTheLossEndsWithItsReturn() {
    apply(hub, YAML.replace("direction: up", "direction: both"));
    SimulatedMember second = fleet.joinHub("hub-b");
    settle();
    SimulatedDisk.Copy backup = hub.disk().copy();
    fleet.network.part("hub-a", "hub-b");
    var random = new Random(1);
    for (int i = 0; i < 3; i++) {
      String name = new BigInteger(400_000, random).toString(36);
      String json = "{\"name\":\"%s\",\"site\":\"north\"}".formatted(name);
      hub.replica().create("State", json, EncryptionChoice.NONE);
    }
    runUntil(() -> pump.replica().state().getOrDefault("State", Set.of()).size() == 3);
    pump.kill();
    fleet.network.limitRate(5_000);
    fleet.network.join("hub-a", "hub-b");
    runUntil(() -> find(second, "hub-a").orElseThrow().report().backlog() == 3);

    hub.kill();
    fleet.network.limitRate(10_000_000);
    hub.disk().restore(backup);
    hub.start();
    settle();
    assertThat(find(second, "hub-a").orElseThrow().report().account().entries())
        .extracting(it -> it.reason() + " " + it.count())
        .containsExactly("restored_backlog 3");

    pump.start();

    fleet.awaitState(second, "hub-a", State.OK);
    assertThat(countAtHub()).isEqualTo(3);
  }

  private void reportBacklog() {
    apply(hub, YAML.replace("direction: up", "direction: up, rate: 1KB/s"));
    settle();
    create("a", 100, "north");
    runUntil(() -> report().backlog() > 0);
  }

  @Test
  void givenAReportedBacklog_whenRestored_thenItIsLost() {
    SimulatedDisk.Copy backup = backUp();
    reportBacklog();
    long backlog = report().backlog();

    restore(backup);
    create("b", 20, "north");
    settle();

    assertThat(countAtHub()).isLessThan(120);
    assertThat(entries()).containsExactly("restored_backlog " + backlog);
  }

  @Test
  void givenAReportedBacklogThatHasArrivedSince_whenRestored_thenNothingIsLost() {
    SimulatedDisk.Copy backup = backUp();
    reportBacklog();
    runUntil(() -> countAtHub() == 100);
    assertThat(report().backlog()).isPositive();

    restore(backup);
    settle();

    assertThat(entries()).isEmpty();
  }

  @Test
  void givenAReportOfNewWrites_whenThePowerIsCutAtOnce_thenTheyAreStillWithheld() {
    settle();
    create("a", 3, "North");
    runUntil(() -> !entries().isEmpty());

    pump.cutPower();
    pump.start();
    settle();

    assertThat(entries()).containsExactly("outside_filter 3");
  }
}
