package io.defradb.libp2p.protocol.identify;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.plain.PlainSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.libp2p.transport.memory.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ObservedAddressesTest {
  /** A transport that listens on any number of addresses and never connects. */
  private static final class SilentTransport implements Transport {
    @Override
    public boolean serves(Multiaddr address) {
      return true;
    }

    @Override
    public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
      return new Listener() {
        @Override
        public Multiaddr address() {
          return address;
        }

        @Override
        public void close() {}
      };
    }
  }

  private static NetworkHost host(int ipCount) {
    PeerId id = PeerId.of(MemoryHosts.key("one").publicKey());
    var host =
        new NetworkHost(
            id,
            new Schedule(),
            List.of(new SilentTransport()),
            List.of(new PlainSecurity(id)),
            new Yamux(YamuxSettings.DEFAULT),
            HostSettings.DEFAULT);
    host.bind(IntStream.range(0, ipCount).mapToObj(i -> MemoryNetwork.address("ip-" + i)).toList());
    return host;
  }

  @Test
  void givenAMachineWithManyIps_whenNoneIsAdded_thenItHasNoNewIp() {
    ObservedAddresses observed = ObservedAddresses.of(host(40));
    var events = new AtomicInteger();
    observed.onNewIp(events::incrementAndGet);
    observed.setTried(List.of(), List.of());
    assertThat(events).hasValue(1); // all of them at first
    observed.setTried(List.of(), List.of());
    assertThat(events).hasValue(1);
  }

  /** Connects a peer and waits until it has reported the address at which it sees the host. */
  private static Connection reporter(TcpHosts hosts, NetworkHost host, String name) {
    NetworkHost peer = hosts.host(name);
    var identified = new CompletableFuture<Connection>();
    host.listen(
        new ConnectionListener() {
          @Override
          public void identified(Connection connection, Set<String> protocols) {
            // An earlier peer is identified again when it pushes its protocols.
            if (connection.remotePeer().equals(peer.id())) {
              identified.complete(connection);
            }
          }
        });
    TcpHosts.await(peer.connect(TcpHosts.addresses(host)));
    return TcpHosts.await(identified);
  }

  private static void report(NetworkHost host, Connection connection, String ip) {
    String port = connection.localAddress().toString().replaceAll(".*/", "");
    host.observed(connection, Multiaddr.parse("/ip4/" + ip + "/tcp/" + port));
    TcpHosts.await(CompletableFuture.runAsync(() -> {}, host.loop())); // has been noted
  }

  @Test
  void givenAPeerThatKeepsReportingNewIps_whenAnotherOneReportsAMove_thenOnlyThatIsBelieved() {
    try (var hosts = new TcpHosts()) {
      NetworkHost host = hosts.host("one");
      ObservedAddresses observed = ObservedAddresses.of(host);
      var events = new AtomicInteger();
      observed.onNewIp(events::incrementAndGet);
      TcpHosts.listening(host);
      Connection restless = reporter(hosts, host, "restless");
      Connection reliable = reporter(hosts, host, "reliable");
      for (int i = 1; i <= 50; i++) {
        report(host, restless, "192.0.2." + i);
      }
      int before = events.get();
      assertThat(before).isBetween(1, 10);
      report(host, restless, "198.51.100.1");
      assertThat(events).hasValue(before);
      report(host, reliable, "198.51.100.1");
      assertThat(events).hasValue(before + 1);
    }
  }
}
