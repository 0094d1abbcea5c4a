package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Devices lose their hub at the same moment, write while it is unavailable, and return to it. */
@Tag("long")
class ReturningDevicesTest {
  private static final int DEVICES = Integer.getInteger("return.devices", 24);
  private static final Duration OUTAGE = Duration.ofSeconds(Long.getLong("return.outage", 120));
  private static final String SDL = "type Reading { value: Int }";

  /** The longest backoff, and the time for a last dial and push. */
  private static final int RETURN_SECONDS = 40;

  @ParameterizedTest
  @Seeds(name = "return", count = 1)
  void givenAFleet_whenItsHubReturns_thenTheDevicesDoNotConnectInStep(int seed) {
    var fleet =
        new SimulatedFleet(seed, "{name: plants, hubs: [{name: hub-a}], schema: '" + SDL + "'}");
    List<SimulatedNode> devices = new ArrayList<>();
    for (int i = 0; i < DEVICES; i++) {
      isolate(fleet.network, "device-" + i, devices);
      devices.add(fleet.join("device-" + i, "", Map.of()));
    }
    assertSpreadReturn("fleet", fleet.network, fleet.hub, devices);
  }

  @ParameterizedTest
  @Seeds(name = "return", count = 1)
  void givenReplicatorsToOneTarget_whenItReturns_thenTheyDoNotConnectInStep(int seed) {
    var network = new MemoryNetwork(new Random(seed));
    SimulatedNode target = start(network, seed, 0);
    List<SimulatedNode> devices = new ArrayList<>();
    for (int i = 1; i <= DEVICES; i++) {
      SimulatedNode device = start(network, seed, i);
      isolate(network, device.name(), devices);
      var unused = device.replication().setReplicator(target.asTarget(false));
      devices.add(device);
      network.schedule().runFor(Duration.ofMillis(20));
    }
    assertSpreadReturn("replicators", network, target, devices);
  }

  /**
   * Devices behind NAT do not meet. Otherwise the hub would find them in the DHT, and dial them.
   */
  private static void isolate(MemoryNetwork network, String device, List<SimulatedNode> others) {
    others.forEach(other -> network.part(device, other.name()));
  }

  private static SimulatedNode start(MemoryNetwork network, long seed, int number) {
    var node =
        new SimulatedNode(
            network,
            "node-" + number,
            SDL,
            ProtectedNotes.PROTECTION,
            List.of(),
            false,
            seed * 10_000 + number);
    node.setRetries(List.of(Duration.ofSeconds(30), Duration.ofMinutes(1))); // as by default
    node.start();
    return node;
  }

  private static void assertSpreadReturn(
      String kind, MemoryNetwork network, SimulatedNode hub, List<SimulatedNode> devices) {
    network.schedule().runFor(Duration.ofSeconds(15));
    hub.kill();
    for (int i = 0; i < devices.size(); i++) {
      devices.get(i).replica().create("Reading", "{\"value\":" + i + "}", EncryptionChoice.NONE);
    }
    network.schedule().runFor(OUTAGE);
    hub.start();

    int[] connections = countConnectionsPerSecond(network, hub);

    int peak = Arrays.stream(connections).max().orElseThrow();
    System.out.printf(
        "%s, %d devices: peak %d of %s%n", kind, DEVICES, peak, Arrays.toString(connections));
    assertThat(peak).as("accepted connections in one second").isLessThanOrEqualTo(6 + DEVICES / 10);
    assertThat(hub.replica().state().get("Reading")).hasSize(DEVICES);
  }

  private static int[] countConnectionsPerSecond(MemoryNetwork network, SimulatedNode hub) {
    int[] connections = new int[RETURN_SECONDS];
    long start = network.schedule().nanoTime();
    hub.host()
        .listen(
            new ConnectionListener() {
              @Override
              public void connected(Connection connection) {
                if (connection.isOutbound()) { // the hub's own lookups in the DHT
                  return;
                }
                long second = Duration.ofNanos(network.schedule().nanoTime() - start).toSeconds();
                connections[(int) Math.min(second, RETURN_SECONDS - 1)]++;
              }
            });
    network.schedule().runFor(Duration.ofSeconds(RETURN_SECONDS));
    return connections;
  }
}
