package io.defradb.libp2p.protocol.autonat;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.identify.ObservedAddresses;
import io.defradb.libp2p.protocol.relay.RelayFinder;
import io.defradb.libp2p.protocol.relay.RelayLimits;
import io.defradb.libp2p.protocol.relay.RelayReservations;
import io.defradb.libp2p.protocol.relay.RelayService;
import io.defradb.libp2p.protocol.relay.RelayTransport;
import io.defradb.libp2p.security.plain.PlainSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.libp2p.transport.memory.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Peers in a simulated network that ask each other whether they can be dialled. */
class ReachabilityTest {
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final MemoryHosts hosts = new MemoryHosts(3);
  private final Schedule schedule = hosts.network().schedule();
  private final InstantSource clock =
      () -> Instant.ofEpochSecond(1_800_000_000).plusNanos(schedule.nanoTime());
  private final NetworkHost server = identified(hosts.host("server"), "server");
  private final CheckDialler dialler = MemoryDialler.of(server);
  private final List<Reachability.State> states = new ArrayList<>();
  private Multiaddr place = MemoryNetwork.address("mobile");

  ReachabilityTest() {
    DialBackService.serve(server, dialler, AddressReach.LOOPBACK);
  }

  private NetworkHost identified(NetworkHost host, String name) {
    Identify.serve(host, MemoryHosts.key(name), "test", clock);
    return host;
  }

  /** A transport whose listen address nobody can dial, as behind a router. */
  private record Shielded(Transport open) implements Transport {
    @Override
    public boolean serves(Multiaddr address) {
      return open.serves(address);
    }

    @Override
    public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
      return open.dial(address, limit);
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

  /** A transport whose listen address can change, as after a move to another network. */
  private record Movable(Transport open, Supplier<Multiaddr> place) implements Transport {
    @Override
    public boolean serves(Multiaddr address) {
      return open.serves(address);
    }

    @Override
    public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
      return open.dial(address, limit);
    }

    @Override
    public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
      Listener listener = open.listen(address, accepted);
      return new Listener() {
        @Override
        public Multiaddr address() {
          return place.get();
        }

        @Override
        public void close() {
          listener.close();
        }
      };
    }
  }

  private NetworkHost shielded(String name) {
    return host(name, new Shielded(hosts.network().transport(name)));
  }

  private NetworkHost host(String name, Transport transport) {
    PeerId id = PeerId.of(MemoryHosts.key(name).publicKey());
    var host =
        new NetworkHost(
            id,
            schedule,
            List.of(transport),
            List.of(new PlainSecurity(id)),
            new Yamux(YamuxSettings.DEFAULT),
            HostSettings.DEFAULT);
    host.bind(List.of(MemoryNetwork.address(name)));
    return identified(host, name);
  }

  private Reachability watch(NetworkHost host) {
    return Reachability.watch(
        host, ObservedAddresses.of(host), new Random(1), AddressReach.LOOPBACK, states::add);
  }

  private void runUntil(BooleanSupplier condition) {
    assertThat(schedule.runUntil(condition, PATIENCE)).isTrue();
  }

  private DialMessage.Status ask(NetworkHost host, PeerId sender, String address) {
    Stream stream = hosts.await(host.open(server.id(), List.of(DialBackService.PROTOCOL)));
    var request = new DialMessage.Request(sender, List.of(Multiaddr.parse(address)));
    stream.write(MessageReader.frame(request.encode()));
    DialMessage answer =
        hosts.await(SingleMessageReader.read(stream, Duration.ofMinutes(1), DialMessage::decode));
    return ((DialMessage.Response) answer).status();
  }

  @Test
  void givenAServerThatClosesTheConnection_whenItIsConnectedAgain_thenItIsNotAskedForHours() {
    List<Stream> requests = new ArrayList<>();
    server.removeHandler(DialBackService.PROTOCOL);
    server.handle(
        List.of(DialBackService.PROTOCOL),
        request -> {
          requests.add(request);
          server.disconnect(request.remotePeer());
        });
    NetworkHost own = identified(hosts.host("own"), "own");
    watch(own);
    hosts.await(own.connect(MemoryHosts.addresses(server)));
    runUntil(() -> !own.isConnected(server.id()));

    hosts.await(own.connect(MemoryHosts.addresses(server)));
    schedule.runFor(Duration.ofHours(5));
    assertThat(requests).hasSize(1);
    assertThat(own.isConnected(server.id())).isTrue();
    schedule.runFor(Duration.ofHours(2));
    assertThat(requests).hasSize(2);
  }

  @Test
  void givenAHostThatCanBeDialled_whenAPeerTries_thenItIsReachable() {
    NetworkHost open = identified(hosts.host("open"), "open");
    Reachability reachability = watch(open);
    assertThat(reachability.state()).isEqualTo(Reachability.State.UNKNOWN);
    hosts.await(open.connect(MemoryHosts.addresses(server)));
    runUntil(() -> !states.isEmpty());
    assertThat(states).containsExactly(Reachability.State.REACHABLE);
    runUntil(() -> open.connections().size() == 1); // the dial back was closed
  }

  @Test
  void givenAServerWithBothVersions_whenAsked_thenTheNewerOneIsUsed() {
    List<String> older = new ArrayList<>();
    server.handle(List.of(DialBackService.PROTOCOL), stream -> older.add(stream.protocol()));
    AddressCheckService.serve(server, dialler, AddressReach.LOOPBACK);
    NetworkHost open = identified(hosts.host("open"), "open");
    Reachability reachability = watch(open);
    hosts.await(open.connect(MemoryHosts.addresses(server)));
    runUntil(() -> !states.isEmpty());
    assertThat(states).containsExactly(Reachability.State.REACHABLE);
    assertThat(reachability.reachable()).containsExactly(MemoryNetwork.address("open"));
    assertThat(older).isEmpty();
  }

  @Test
  void givenAServerThatRefusesInTheNewerVersion_whenAsked_thenTheOlderOneIsUsed() {
    AddressCheckService.serve(
        server, dialler, AddressReach.PRIVATE); // refuses addresses of this network
    NetworkHost open = identified(hosts.host("open"), "open");
    watch(open);
    hosts.await(open.connect(MemoryHosts.addresses(server)));
    runUntil(() -> !states.isEmpty());
    assertThat(states).containsExactly(Reachability.State.REACHABLE);
  }

  @Test
  void givenAHostThatCannotBeDialled_whenRelaysAreConnected_thenItIsReachableThroughOne() {
    RelayTransport.serve(server);
    RelayService.serve(server, MemoryHosts.key("server"), RelayLimits.DEFAULT, clock);
    NetworkHost hidden = shielded("hidden");
    RelayTransport.serve(hidden);
    RelayFinder finder = RelayFinder.of(hidden, RelayReservations.of(hidden, clock));
    Reachability.watch(
        hidden,
        ObservedAddresses.of(hidden),
        new Random(1),
        AddressReach.LOOPBACK,
        state -> finder.setNeeded(state == Reachability.State.UNREACHABLE));
    hosts.await(hidden.connect(MemoryHosts.addresses(server)));
    runUntil(() -> hidden.addresses().stream().anyMatch(Multiaddr::isRelayed));
  }

  @Test
  void givenAReachableHost_whenItMovesAndNoPeerCanCheckThat_thenItsStateIsUnknown() {
    Transport open = hosts.network().transport("mobile");
    NetworkHost mobile = host("mobile", new Movable(open, () -> place));
    watch(mobile);
    hosts.await(mobile.connect(MemoryHosts.addresses(server)));
    runUntil(() -> !states.isEmpty());
    server.removeHandler(DialBackService.PROTOCOL);
    schedule.runFor(Duration.ofSeconds(5)); // the server reports its protocols
    place = MemoryNetwork.address("elsewhere");
    mobile.refreshAddresses();
    runUntil(() -> states.size() > 1);
    assertThat(states).containsExactly(Reachability.State.REACHABLE, Reachability.State.UNKNOWN);
  }

  @Test
  void givenAPeerThatAlwaysRefuses_whenTimePasses_thenItIsAskedLessAndLessOften() {
    List<String> requests = new ArrayList<>();
    server.handle(
        List.of(DialBackService.PROTOCOL),
        stream -> {
          requests.add(stream.protocol());
          stream.reset();
        });
    NetworkHost open = identified(hosts.host("open"), "open");
    watch(open);
    hosts.await(open.connect(MemoryHosts.addresses(server)));
    schedule.runFor(Duration.ofHours(1));
    assertThat(requests).hasSizeBetween(5, 12);
  }

  @Test
  void givenAnAddressOfAnotherPeer_whenADialIsRequested_thenItIsRefused() {
    NetworkHost one = identified(hosts.host("one"), "one");
    hosts.host("victim");
    hosts.await(one.connect(MemoryHosts.addresses(server)));
    assertThat(ask(one, one.id(), "/memory/victim")).isEqualTo(DialMessage.Status.DIAL_REFUSED);
    assertThat(ask(one, one.id(), "/memory/one/tcp/1")) // no transport for it
        .isEqualTo(DialMessage.Status.DIAL_REFUSED);
    assertThat(ask(one, server.id(), "/memory/one")).isEqualTo(DialMessage.Status.BAD_REQUEST);
    assertThat(ask(one, one.id(), "/memory/one")).isEqualTo(DialMessage.Status.OK);
  }

  @Test
  void givenManyRequestsOfOnePeer_whenWithinAMinute_thenOnlyTheFirstAreServed() {
    NetworkHost one = identified(hosts.host("one"), "one");
    hosts.await(one.connect(MemoryHosts.addresses(server)));
    for (int i = 0; i < 3; i++) {
      assertThat(ask(one, one.id(), "/memory/one")).isEqualTo(DialMessage.Status.OK);
    }
    assertThat(ask(one, one.id(), "/memory/one")).isEqualTo(DialMessage.Status.DIAL_REFUSED);
    schedule.runFor(Duration.ofMinutes(2));
    assertThat(ask(one, one.id(), "/memory/one")).isEqualTo(DialMessage.Status.OK);
  }
}
