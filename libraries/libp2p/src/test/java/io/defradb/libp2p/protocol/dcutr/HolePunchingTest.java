package io.defradb.libp2p.protocol.dcutr;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.identify.ObservedAddresses;
import io.defradb.libp2p.protocol.relay.CircuitLimit;
import io.defradb.libp2p.protocol.relay.RelayLimits;
import io.defradb.libp2p.protocol.relay.RelayReservations;
import io.defradb.libp2p.protocol.relay.RelayService;
import io.defradb.libp2p.protocol.relay.RelayTransport;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.libp2p.transport.memory.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peers in a simulated network that are connected through a relay while they are partitioned. */
class HolePunchingTest {
  private static final Duration PATIENCE = Duration.ofHours(2);

  private final MemoryHosts hosts = new MemoryHosts(11);
  private final MemoryNetwork network = hosts.network();
  private final Schedule schedule = network.schedule();
  private final InstantSource clock =
      () -> Instant.ofEpochSecond(1_800_000_000).plusNanos(schedule.nanoTime());
  private final NetworkHost relay = host("relay");
  private final NetworkHost called = host("called");
  private final NetworkHost caller = host("caller");
  private final HolePunching punching = HolePunching.serve(called, ObservedAddresses.of(called));

  private NetworkHost host(String name) {
    NetworkHost host = hosts.host(name);
    RelayTransport.serve(host);
    Identify.serve(host, MemoryHosts.key(name), "test", clock);
    return host;
  }

  private void runUntil(BooleanSupplier condition) {
    assertThat(schedule.runUntil(condition, PATIENCE)).isTrue();
  }

  private boolean isDirect() {
    return called.connections().stream()
        .filter(open -> open.remotePeer().equals(caller.id()))
        .anyMatch(open -> !open.remoteAddress().isRelayed());
  }

  @BeforeEach
  void connectThroughARelay() {
    var limits = new RelayLimits(2, 2, Duration.ofHours(1), 2, CircuitLimit.NONE);
    RelayService.serve(relay, MemoryHosts.key("relay"), limits, clock);
    HolePunching.serve(caller, ObservedAddresses.of(caller));
    network.part("called", "caller");
    RelayReservations.of(called, clock).add(MemoryHosts.addresses(relay));
    runUntil(() -> called.addresses().stream().anyMatch(Multiaddr::isRelayed));
    hosts.await(caller.connect(new PeerAddresses(called.id(), called.addresses())));
    runUntil(() -> punching.hasFailed(caller.id()));
  }

  @Test
  void givenAFailedAttempt_whenTheRoutersAllowItLater_thenThePeersBecomeDirectlyConnected() {
    schedule.runFor(Duration.ofMinutes(20)); // several more attempts
    assertThat(isDirect()).isFalse();
    network.join("called", "caller");
    runUntil(this::isDirect);
    assertThat(punching.hasFailed(caller.id())).isFalse();
  }

  @Test
  void givenAPeerThatClosesDirectConnections_whenRelayed_thenTheHostTriesSeldom() {
    List<Connection> closed = new ArrayList<>();
    caller.listen(
        new ConnectionListener() {
          @Override
          public void connected(Connection connection) {
            if (connection.remotePeer().equals(called.id())
                && !connection.remoteAddress().isRelayed()) {
              closed.add(connection);
              schedule.schedule(Duration.ofMillis(10), connection::close);
            }
          }
        });
    network.join("called", "caller");
    runUntil(() -> !closed.isEmpty());
    closed.clear();
    schedule.runFor(Duration.ofMinutes(10));
    assertThat(closed).hasSizeBetween(1, 100);
  }

  @Test
  void givenALongPause_whenTheHostGetsAnotherIp_thenItTriesAgainSoon() {
    schedule.runFor(Duration.ofHours(3));
    network.join("called", "caller");
    punching.moved();
    assertThat(schedule.runUntil(this::isDirect, Duration.ofSeconds(20))).isTrue();
  }
}
