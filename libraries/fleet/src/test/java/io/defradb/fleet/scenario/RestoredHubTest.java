package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.RetentionNodes.READING;
import static io.defradb.replication.testing.RetentionNodes.readings;
import static io.defradb.replication.testing.RetentionNodes.total;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A hub that was restored from an older copy agrees with its devices again. */
class RestoredHubTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: |
        type Reading { name: String @key site: String note: String total: Int @crdt(type: pncounter) }
      roles:
        meter: {write: [Reading]}
        panel: {read: [Reading]}
      flows:
        - {collection: Reading, role: meter, direction: up, filter: "site = ${label.site}"}
        - {collection: Reading, role: panel, direction: down}
      retention:
        - {collection: Reading, role: meter, keepHistory: 3}
        - {collection: Reading, role: panel, labels: {disk: small}, keepHistory: 3}
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember hub = fleet.hub;

  private static DocId create(SimulatedMember node) {
    return node.replica()
        .create(READING, "{\"name\":\"m\",\"site\":\"north\",\"total\":7}", EncryptionChoice.NONE);
  }

  private void change(SimulatedMember node, DocId docId, String json, int times) {
    for (int i = 0; i < times; i++) {
      node.replica().update(READING, docId, json.formatted(i));
    }
    fleet.run(Duration.ofSeconds(20));
  }

  private void restore(SimulatedDisk.Copy copy) {
    hub.kill();
    hub.disk().restore(copy);
    hub.start();
  }

  private static long cutCommits(SimulatedMember node) {
    return node.retention().summaries().get(0).cutCommits();
  }

  @Test
  void givenACutMeterThatTheHubLacksWholly_thenHubAndPanelsGetItsExactState() {
    SimulatedMember meter = fleet.join("meter", "meter", Map.of("site", "north"));
    SimulatedMember behind = fleet.join("behind", "panel", Map.of("disk", "small"));
    SimulatedDisk.Copy copy = hub.disk().copy();
    DocId docId = create(meter);
    change(meter, docId, "{\"total\":1,\"note\":\"%d\"}", 10);
    behind.kill();
    change(meter, docId, "{\"total\":1}", 30);
    assertThat(cutCommits(meter)).isGreaterThan(30);

    restore(copy);
    fleet.await("the hub has the total", () -> total(hub) == 47);
    behind.start();
    SimulatedMember added = fleet.join("added", "panel", Map.of());
    change(meter, docId, "{\"total\":1,\"note\":\"ALARM\"}", 1);

    List<SimulatedMember> all = List.of(meter, behind, added);
    fleet.await("all agree", () -> all.stream().allMatch(it -> readings(it).equals(readings(hub))));
    assertThat(total(hub)).isEqualTo(48);
    all.forEach(it -> fleet.awaitState(hub, it.name(), MemberStatus.State.OK));
  }

  @Test
  void givenWritesOfTheHubThatOnlyAPanelHas_thenTheyReturnByTheirSignatures() {
    SimulatedMember panel = fleet.join("panel", "panel", Map.of());
    SimulatedDisk.Copy copy = hub.disk().copy();
    change(hub, create(hub), "{\"total\":1,\"note\":\"%d\"}", 10);

    restore(copy);

    fleet.await("the hub has its writes", () -> total(hub) == 17);
    assertThat(readings(hub)).isEqualTo(readings(panel));
  }

  @Test
  void givenAPanelThatHasCutTheLostWrites_thenItReturnsRegistersButSetsNoCounter() {
    SimulatedMember panel = fleet.join("panel", "panel", Map.of("disk", "small"));
    DocId manual = hub.replica().create(READING, "{\"name\":\"manual\"}", EncryptionChoice.NONE);
    DocId counted = create(hub);
    fleet.run(Duration.ofSeconds(20));
    SimulatedDisk.Copy copy = hub.disk().copy();
    change(hub, manual, "{\"note\":\"edition %d\"}", 20);
    change(hub, counted, "{\"total\":1}", 20);
    assertThat(cutCommits(panel)).isGreaterThan(25);

    restore(copy);

    fleet.await("the register has returned", () -> readings(hub).toString().contains("edition 19"));
    fleet.run(Duration.ofMinutes(2));
    assertThat(readings(hub).stream().mapToLong(it -> it.get("total").asLong()).sum()).isEqualTo(7);
  }
}
