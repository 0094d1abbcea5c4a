package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts what a hub reads for one device, among the documents of another site. */
class HubCostTest {
  private static final int FOREIGN = 1500;
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: "type Note { id: Int @key site: String } type Event { id: Int @key site: String }"
      flows:
        - {collection: Note, direction: both, filter: 'site = ${label.site} and id >= 0'}
        - {collection: Event, direction: up}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private int id;

  private DocId write(SimulatedMember member, String type, String site) {
    return member
        .replica()
        .create(type, "{\"id\":" + id++ + ",\"site\":\"" + site + "\"}", EncryptionChoice.NONE);
  }

  private SimulatedMember join(String site) {
    return fleet.join(site, "", Map.of("site", site));
  }

  private void awaitNotes(SimulatedMember member, long count) {
    fleet.await(
        "the notes have arrived",
        () ->
            member
                    .replica()
                    .database()
                    .read(it ->
                        it.documents(Principal.NODE)
                            .count(it.catalog().requireByName("Note"), false))
                == count);
  }

  private void check(SimulatedMember device) {
    CompletableFuture<FleetCheck> check = device.fleet().check(FleetCheck.Request.ALL);
    fleet.await("the check has ended", check::isDone);
    assertThat(check.join().result()).isEqualTo(FleetCheck.Result.EQUAL);
  }

  @Test
  void givenForeignDocuments_thenAJoinACheckAReconnectAndAFailoverDoNotReadThem() {
    SimulatedMember hub = fleet.hub;
    SimulatedMember second = fleet.joinHub("hub-b");
    List.of("north", "west").forEach(site -> fleet.network.part(site, "hub-b"));
    SimulatedMember north = join("north");
    // A check of fewer documents would name them, and read no index.
    IntStream.range(0, 70).forEach(i -> write(north, "Event", "north"));
    fleet.run(Duration.ofSeconds(5));
    check(north);
    north.stop();
    List.of("north", "west").forEach(site -> write(hub, "Note", site));
    for (int i = 0; i < FOREIGN; i++) {
      write(hub, "Note", "elsewhere");
      write(hub, "Event", "elsewhere");
    }
    fleet.run(Duration.ofMinutes(2));

    Map<String, Long> reads = new TreeMap<>();
    reads.put(
        "reconnect",
        hub.disk()
            .countReads(() -> {
              north.start();
              awaitNotes(north, 1);
            }));
    reads.put("check", hub.disk().countReads(() -> check(north)));
    reads.put("join", hub.disk().countReads(() -> awaitNotes(join("west"), 1)));
    hub.kill();
    write(second, "Note", "north");
    fleet.network.join("north", "hub-b");
    reads.put("failover", second.disk().countReads(() -> awaitNotes(north, 2)));
    reads.put("first check at the other hub", second.disk().countReads(() -> check(north)));

    assertThat(reads)
        .allSatisfy((work, count) -> assertThat(count).as(work).isLessThan(FOREIGN / 2));
  }

  @Test
  @Tag("slow")
  void givenManyNotesOfItsSite_whenADeviceJoins_thenItsSettingDoesNotWaitForThem() {
    SimulatedFleet.apply(
        fleet.hub,
        YAML.replace("type Event", "type Setting { id: Int @key site: String } type Event")
            + "  - {collection: Setting, direction: down}\n");
    IntStream.range(0, 600).forEach(i -> write(fleet.hub, "Note", "north"));
    DocId setting = write(fleet.hub, "Setting", "north");

    SimulatedMember north = join("north");
    awaitNotes(north, 600);

    Database database = north.replica().database();
    long seq =
        database.read(it ->
            it.commits().tip(it.catalog().requireByName("Setting"), setting).orElseThrow().seq());
    assertThat(database.read(it -> it.log().newestSeq()) - seq)
        .as("later commits")
        .isGreaterThan(100);
  }

  @Test
  @Tag("slow")
  void givenMoreDevices_whenOneWritesReadings_thenTheOthersAreNotWoken() {
    SimulatedMember north = join("north");
    readsOfReadings(north); // a short log has no indexes
    long alone = readsOfReadings(north);
    IntStream.range(0, 6).forEach(i -> join("site-" + i));
    assertThat(readsOfReadings(north)).isLessThan(alone * 5 / 4);
  }

  private long readsOfReadings(SimulatedMember device) {
    fleet.run(Duration.ofSeconds(30));
    return fleet
        .hub
        .disk()
        .countReads(() -> {
          for (int i = 0; i < 30; i++) {
            write(device, "Note", "north");
            fleet.run(Duration.ofMillis(100));
          }
        });
  }

  @Test
  void givenAFilterWithoutAPartition_whenApplied_thenItsCostIsNamed() {
    assertThat(SimulatedFleet.apply(fleet.hub, YAML.replace("site = ", "site != ")).warnings())
        .anyMatch(it -> it.contains("Note") && it.contains("no partition"));
    assertThat(SimulatedFleet.apply(fleet.hub, YAML).warnings())
        .noneMatch(it -> it.contains("no partition"));
  }

  @Test
  @Tag("slow")
  void givenManyOfflineWritesToOneDocument_thenAReportDoesNotReadThemAgain() {
    SimulatedMember north = join("north");
    fleet.run(Duration.ofSeconds(10));
    fleet.hub.kill();
    DocId docId = write(north, "Event", "north");
    IntStream.range(0, FOREIGN)
        .forEach(i -> north.replica().update("Event", docId, "{\"site\":\"" + i + "\"}"));
    fleet.run(Duration.ofSeconds(30));
    north.fleet().status();
    write(north, "Note", "north");

    assertThat(north.disk().countReads(() -> north.fleet().status())).isLessThan(FOREIGN / 5);
    assertThat(north.fleet().status().orElseThrow().members())
        .filteredOn(it -> it.name().equals("north"))
        .singleElement()
        .satisfies(it -> assertThat(it.report().backlog()).isEqualTo(2));
  }

  @Test
  @Tag("long")
  void givenManyRecentWrites_whenAHubRestarts_thenTheOtherHubDoesNotNameThemAll() {
    SimulatedMember second = fleet.joinHub("hub-b");
    fleet.run(Duration.ofSeconds(10));
    IntStream.range(0, 6000).forEach(i -> write(fleet.hub, "Note", "elsewhere"));
    awaitNotes(second, 6000);
    fleet.run(Duration.ofSeconds(15));
    second.stop();
    long before = fleet.hub.host().traffic().sentBytes();

    second.start();
    fleet.run(Duration.ofSeconds(60));

    assertThat(fleet.hub.host().traffic().sentBytes() - before).isLessThan(50_000);
  }
}
