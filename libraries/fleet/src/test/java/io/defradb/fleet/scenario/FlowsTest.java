package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.crypto.PrivateKey;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.fleet.flow.FlowPlan;
import io.defradb.fleet.flow.Flows;
import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.plain.PlainSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.service.PeerNetwork;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.service.ReplicationSettings;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedProcess;
import io.defradb.replication.testing.SimulatedRetention;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Runs the links of a fleet's members on a simulated network, without certificates. */
class FlowsTest {
  private static final String SDL = "type Note { text: String site: String }";
  private static final Map<String, String> ALL = Map.of("Note", "{}");
  private static final Map<String, String> NORTH = Map.of("Note", "{\"site\":{\"_eq\":\"north\"}}");

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final Member first = new Member("first", new SimulatedDisk());
  private final Member second = new Member("second", new SimulatedDisk());
  private final Member device = new Member("device", new SimulatedDisk());

  private final class Member {
    final String name;
    final SimulatedDisk disk;
    final SimulatedProcess process;
    final Replica replica;
    final PeerAddresses address;
    final PeerServices services;
    final Flows flows;

    Member(String name, SimulatedDisk disk) {
      var random = new Random(name.hashCode() + network.schedule().nanoTime());
      InstantSource clock = () -> Instant.EPOCH.plusNanos(network.schedule().nanoTime());
      PrivateKey key = MemoryHosts.key(name);
      PeerId id = PeerId.of(key.publicKey());
      this.name = name;
      this.disk = disk;
      address = new PeerAddresses(id, List.of(MemoryNetwork.address(name)));
      process = new SimulatedProcess(network.schedule(), random);
      replica =
          new Replica(disk.open(process::isAlive), SDL, WriteRandom.of(random), null, clock, null);
      var host =
          new NetworkHost(
              id,
              process,
              List.of(network.transport(name)),
              List.of(new PlainSecurity(id)),
              new Yamux(YamuxSettings.DEFAULT),
              HostSettings.DEFAULT);
      services =
          new PeerServices(
              PeerNetwork.over(
                  host,
                  key,
                  address.addresses(),
                  List.of(),
                  PeerReach.Settings.DEFAULT,
                  random,
                  clock),
              process.workers(),
              new ReplicationSettings(
                  null, List.of(Duration.ofMinutes(30)), new PeerPolicy(null, false, false)),
              () -> OpenRules.DEFAULT,
              key,
              new SimulatedRetention(process, replica, clock, new Random(1)).served,
              clock,
              random);
      host.removeHandler(ExchangeProtocol.ID); // comparisons would hide a loss
      host.removeHandler(ExchangeProtocol.CHECK_ID);
      services.listen();
      flows = new Flows(services.links(), () -> {});
    }

    void plan(
        boolean linksAll, Map<String, String> pushed, Map<String, String> pulled, Member... hubs) {
      flows.update(
          new FlowPlan(
              Arrays.stream(hubs).map(hub -> hub.address).toList(), linksAll, pushed, pulled));
    }

    DocId write(String text, String site) {
      return replica.create(
          "Note", "{\"text\":\"%s\",\"site\":\"%s\"}".formatted(text, site), EncryptionChoice.NONE);
    }

    void kill() {
      process.kill();
      network.crash(name);
    }

    List<String> texts() {
      return replica.state().get("Note").stream().map(note -> note.get("text").asText()).toList();
    }
  }

  private void run(int seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  @Test
  void givenAHubThatDiesWithAcknowledgedCommits_whenTheDeviceFailsOver_thenOnlyTheseAreSentAgain() {
    first.plan(true, ALL, ALL, second);
    second.plan(true, ALL, ALL, first);
    device.plan(false, NORTH, Map.of(), first, second);
    var random = new Random(2);
    for (int i = 0; i < 200; i++) {
      device.write(new BigInteger(2000, random).toString(36), "north");
    }
    DocId leaving = device.write("leaving", "north");
    run(20);
    assertThat(second.texts()).hasSize(201);
    long firstTransfer = network.sentBytes("device");
    network.part("first", "second");
    device.write("late", "north");
    device.write("local", "south");
    device.replica.update("Note", leaving, "{\"text\":\"left\",\"site\":\"south\"}");
    run(2);
    assertThat(device.flows.status().backlog()).isZero();
    assertThat(second.texts()).doesNotContain("late", "left");

    first.kill();
    run(15);

    assertThat(device.flows.connectedHub()).contains(second.address.id());
    assertThat(second.texts()).hasSize(202).contains("late", "left");
    assertThat(network.sentBytes("device") - firstTransfer).isLessThan(firstTransfer / 3);
    assertThat(device.flows.status().problems()).isEmpty();
    assertThat(device.flows.status().isCaughtUp()).isTrue();
    assertThat(device.services.replication().replicators()).hasSize(1);
  }

  @Test
  void givenASilentHub_whenTheDeviceWrites_thenItUsesTheNextHubAndReturnsLater() {
    device.plan(false, ALL, ALL, first, second);
    run(15);
    network.part("device", "first");
    device.write("during", "north");
    run(10);
    assertThat(second.texts()).containsExactly("during");

    network.join("device", "first");
    run(300);
    assertThat(device.flows.connectedHub()).contains(first.address.id());
    assertThat(first.texts()).containsExactly("during");
  }

  @Test
  void givenAHubThatLostItsData_whenItReturns_thenItGetsTheConfirmedDocumentsAgain() {
    device.plan(false, NORTH, Map.of(), first);
    device.write("old", "north");
    run(700);
    first.kill();
    var emptied = new Member("first", new SimulatedDisk());
    run(120);
    assertThat(emptied.texts()).containsExactly("old");
  }

  @Test
  void givenAWaitingDevice_whenOtherSitesChange_thenItStaysSilentUntilItsOwnSiteChanges() {
    device.plan(false, NORTH, NORTH, first);
    run(10);
    long before = network.sentBytes("device");
    for (int i = 0; i < 50; i++) {
      first.write("other" + i, "south");
      network.schedule().runFor(Duration.ofMillis(100));
    }
    assertThat(network.sentBytes("device") - before).isLessThan(100);
    first.write("mine", "north");
    run(1);
    assertThat(device.texts()).containsExactly("mine");

    run(400);
    before = network.sentBytes("device") + network.sentBytes("first");
    run(3600);
    assertThat(network.sentBytes("device") + network.sentBytes("first") - before)
        .isLessThan(25_000);

    device.plan(false, NORTH, ALL, first);
    run(2);
    assertThat(device.texts()).hasSize(51);
  }

  @Test
  void givenNoHub_whenTheDeviceRestarts_thenItsBacklogKeepsItsAge() {
    device.plan(false, ALL, Map.of(), first);
    run(5);
    first.kill();
    device.write("waiting", "north");
    run(600);
    device.services.close();
    device.kill();
    var restarted = new Member("device", device.disk);
    restarted.plan(false, ALL, Map.of(), first);
    run(30);

    assertThat(restarted.flows.status().backlog()).isEqualTo(1);
    assertThat(restarted.flows.status().backlogAge()).isEqualTo(Duration.ofSeconds(630));
    assertThat(restarted.flows.status().problems()).hasSize(1);
  }
}
