package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Gives a fleet whose device has turned its size limit over one accident that loses nothing. No
 * loss may be reported, and all members must end as ok.
 */
@Tag("long")
class OldFleetAccidentsTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: "type Reading { n: Int %s }"
      flows: [{collection: Reading, direction: %s}]
      retention: [{collection: Reading, maxSize: 1MB, confirmations: %d%s}]
      """;

  private SimulatedFleet fleet;
  private SimulatedMember device;
  private int written;

  enum Accident {
    RESTORED_HUB,
    REPLACED_HUB,
    STOPPED_HUB,
    OUTAGE,
    RESTORED_DEVICE
  }

  static IntStream seeds() {
    return IntStream.range(0, 2 * Accident.values().length)
        .map(i -> i + Integer.getInteger("seeds.offset", 0));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void givenOneAccident_thenNothingIsLostOrReported(int seed) {
    var random = new SplittableRandom(seed);
    boolean isKeyed = random.nextBoolean();
    String options =
        (isKeyed ? ", writeOnce: true" : "") + (random.nextBoolean() ? ", evictAfter: 20s" : "");
    String yaml =
        YAML.formatted(
            isKeyed ? "@key, v: Int" : ", v: Int",
            random.nextBoolean() ? "up" : "both",
            1 + seed % 2,
            options);
    Accident accident = Accident.values()[seed % Accident.values().length];
    fleet = new SimulatedFleet(seed, yaml, true);
    device = fleet.join("pump", "device", Map.of());
    SimulatedMember other = fleet.joinHub("hub-b");
    SimulatedMember hub = fleet.hub;
    other.fleet().importKey(hub.fleet().exportKey());
    while (!hasExpiredMarkers()) {
      write(100);
    }
    SimulatedMember victim = accident == Accident.RESTORED_DEVICE ? device : hub;
    SimulatedDisk.Copy copy = victim.disk().copy();
    write(random.nextInt(900));
    fleet.run(Duration.ofSeconds(10));

    victim.kill();
    if (accident == Accident.OUTAGE) {
      other.kill();
    }
    write(accident == Accident.RESTORED_DEVICE ? 0 : 500);
    switch (accident) {
      case RESTORED_HUB, RESTORED_DEVICE -> {
        victim.disk().restore(copy);
        victim.start();
      }
      case REPLACED_HUB -> {
        other.fleet().revoke("hub-a", true, Confirmation.REQUIRED_IF_KNOWN);
        hub = fleet.start("new-a", SimulatedFleet.invite(other, "hub-a", "hub", Map.of()));
      }
      case STOPPED_HUB -> hub.start();
      case OUTAGE -> {
        hub.start();
        other.start();
      }
    }
    fleet.run(Duration.ofMinutes(1));
    write(200);
    fleet.run(Duration.ofMinutes(4));

    String about = accident + " in\n" + yaml;
    assertThat(List.of(hub, other))
        .as(about)
        .map(it -> RetentionNodes.readings(it).size())
        .containsOnly(written);
    assertThat(other.fleet().status().orElseThrow().members())
        .as(about)
        .filteredOn(
            it -> it.state() != MemberStatus.State.REVOKED && it.state() != MemberStatus.State.OK)
        .isEmpty();
    var check = other.fleet().check(FleetCheck.Request.ALL).toCompletableFuture();
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result())
        .as("%s%s", about, check.join())
        .isEqualTo(FleetCheck.Result.EQUAL);
  }

  private boolean hasExpiredMarkers() {
    return device
        .replica()
        .database()
        .read(it ->
            new Forgotten(it, it.catalog().requireByName("Reading")).has(Forgotten.Cause.EXPIRY));
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      device
          .replica()
          .create("Reading", "{\"v\":1,\"n\":" + written++ + "}", EncryptionChoice.NONE);
      if (i % 20 == 0) {
        fleet.run(Duration.ofSeconds(1));
        assertThat(device.replication().account().entries())
            .noneMatch(it -> it.state() == AccountEntry.State.LOST);
      }
    }
  }
}
