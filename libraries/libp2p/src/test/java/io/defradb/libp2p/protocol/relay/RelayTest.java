package io.defradb.libp2p.protocol.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.Echo;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.testing.Received;
import io.defradb.libp2p.transport.memory.Schedule;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Peers in a simulated network that connect through a relay. */
class RelayTest {
  private static final String ECHO = "/echo/1.0.0";
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final RelayLimits SMALL =
      new RelayLimits(
          2, 2, Duration.ofHours(1), 2, new CircuitLimit(Duration.ofMinutes(2), 64 * 1024));

  private final MemoryHosts hosts = new MemoryHosts(7);
  private final Schedule schedule = hosts.network().schedule();
  private final InstantSource clock =
      () -> Instant.ofEpochSecond(1_800_000_000).plusNanos(schedule.nanoTime());
  private final NetworkHost relay = host("relay");
  private final NetworkHost hidden = host("hidden");
  private final NetworkHost caller = host("caller");
  private final RelayReservations reservations = RelayReservations.of(hidden, clock);

  private NetworkHost host(String name) {
    NetworkHost host = hosts.host(name);
    RelayTransport.serve(host);
    Identify.serve(host, MemoryHosts.key(name), "test", clock);
    host.handle(List.of(ECHO), Echo::serve);
    return host;
  }

  private void runUntil(BooleanSupplier condition) {
    assertThat(schedule.runUntil(condition, PATIENCE)).isTrue();
  }

  private void serve(RelayLimits limits) {
    RelayService.serve(relay, MemoryHosts.key("relay"), limits, clock);
  }

  private PeerAddresses reserved() {
    reservations.add(MemoryHosts.addresses(relay));
    runUntil(() -> hidden.addresses().stream().anyMatch(Multiaddr::isRelayed));
    return new PeerAddresses(
        hidden.id(), hidden.addresses().stream().filter(Multiaddr::isRelayed).toList());
  }

  private Received echo(Connection connection, int count) {
    Stream stream = hosts.await(connection.open(List.of(ECHO)));
    var received = new Received();
    stream.read(received);
    byte[] sent = new byte[count];
    new Random(count).nextBytes(sent);
    stream.write(Bytes.wrap(sent));
    stream.closeWrite();
    return received;
  }

  @Test
  void givenAReservation_whenAPeerDialsThroughTheRelay_thenStreamsWorkAndBothSeeTheLimit() {
    serve(RelayLimits.DEFAULT);
    Connection connection = hosts.await(caller.connect(reserved()));

    Received received = echo(connection, 50_000);
    runUntil(received::hasEnded);
    assertThat(received.count()).isEqualTo(50_000);
    assertThat(connection.remotePeer()).isEqualTo(hidden.id());
    assertThat(connection.remoteAddress())
        .hasToString("/memory/relay/p2p/" + relay.id() + "/p2p-circuit");
    assertThat(connection.isLimited()).isTrue();
    assertThat(hidden.connections())
        .filteredOn(open -> open.remotePeer().equals(caller.id()))
        .singleElement()
        .satisfies(open -> {
          assertThat(open.isLimited()).isTrue();
          assertThat(open.isOutbound()).isFalse();
        });
  }

  @Test
  void givenARelayWithoutLimits_whenMuchIsSent_thenItArrives() {
    serve(new RelayLimits(2, 2, Duration.ofHours(1), 2, CircuitLimit.NONE));
    Connection connection = hosts.await(caller.connect(reserved()));
    assertThat(connection.isLimited()).isFalse();
    Received received = echo(connection, 3 << 20);
    runUntil(received::hasEnded);
    assertThat(received.count()).isEqualTo(3 << 20);
  }

  @Test
  void givenMoreThanTheRelayForwards_whenSent_thenTheConnectionEndsAndCanBeMadeAgain() {
    serve(SMALL);
    PeerAddresses target = reserved();
    Connection connection = hosts.await(caller.connect(target));
    Received received = echo(connection, 100_000);
    runUntil(() -> received.failure() != null);
    runUntil(() -> !connection.isOpen());
    assertThat(received.failure()).hasMessageContaining("the relay's limit of 64 KiB or 120 s");
    assertThat(hosts.network().sentBytes("caller")).isLessThan(70_000);

    Received again = echo(hosts.await(caller.connect(target)), 1000);
    runUntil(again::hasEnded);
    assertThat(again.count()).isEqualTo(1000);
  }

  @Test
  void givenARelayedConnection_whenItsTimeIsOver_thenItEnds() {
    serve(SMALL);
    Connection connection = hosts.await(caller.connect(reserved()));
    schedule.runFor(Duration.ofSeconds(100));
    assertThat(connection.isOpen()).isTrue();
    schedule.runFor(Duration.ofSeconds(30));
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void givenNoReservation_whenDialled_thenTheErrorSaysSo() {
    serve(RelayLimits.DEFAULT);
    Multiaddr through = RelayedAddress.through(relay.id(), relay.addresses().get(0));
    assertThatThrownBy(
            () -> hosts.await(caller.connect(new PeerAddresses(hidden.id(), List.of(through)))))
        .hasMessageContaining("the peer has no reservation at the relay");
  }

  @Test
  void givenAPeerBehindARelayThatFailed_whenAnotherOneThereIsDialled_thenItIsReached() {
    serve(RelayLimits.DEFAULT);
    PeerAddresses target = reserved();
    caller.peers().add(target);
    var absent = new PeerAddresses(host("absent").id(), target.addresses());
    assertThatThrownBy(() -> hosts.await(caller.connect(absent)))
        .hasMessageContaining("the peer has no reservation at the relay");
    var known = new PeerAddresses(hidden.id(), List.of());
    assertThat(hosts.await(caller.connect(known)).remotePeer()).isEqualTo(hidden.id());
  }

  @Test
  void givenAConnectedPeerBehindARelay_whenDialledWithoutItsId_thenTheErrorSaysSo() {
    serve(RelayLimits.DEFAULT);
    PeerAddresses target = reserved();
    hosts.await(caller.connect(target));
    assertThatThrownBy(() -> hosts.await(caller.connect(target.addresses().get(0))))
        .hasMessageContaining("the address does not name the peer behind the relay");
  }

  @Test
  void givenAPeerThatIsNoRelay_whenAReservationIsWanted_thenTheStateSaysWhyThereIsNone() {
    reservations.add(MemoryHosts.addresses(relay));
    runUntil(() -> !reservations.states().isEmpty());
    assertThat(reservations.states())
        .singleElement()
        .satisfies(state -> {
          assertThat(state.addresses()).isEmpty();
          assertThat(state.error()).isEqualTo("the peer is not a relay");
        });
  }

  @Test
  void givenAsManyReservationsAsMayBe_whenOneMoreIsWanted_thenItIsRefusedAndOthersCanRenew() {
    serve(SMALL);
    reserved();
    RelayReservations second = RelayReservations.of(caller, clock);
    second.add(MemoryHosts.addresses(relay));
    runUntil(() -> caller.addresses().stream().anyMatch(Multiaddr::isRelayed));
    RelayReservations third = RelayReservations.of(host("third"), clock);
    third.add(MemoryHosts.addresses(relay));
    runUntil(() -> !third.states().isEmpty());
    assertThat(third.states().get(0).error()).contains("RESERVATION_REFUSED");

    schedule.runFor(Duration.ofHours(3));
    Received received = echo(hosts.await(caller.connect(reserved())), 100);
    runUntil(received::hasEnded);
  }

  @Test
  void givenALostConnectionToTheRelay_whenItIsBack_thenThePeerIsReachableAgain() {
    serve(RelayLimits.DEFAULT);
    PeerAddresses target = reserved();
    hosts.network().cut("relay", "hidden");
    runUntil(() -> hidden.addresses().stream().noneMatch(Multiaddr::isRelayed));
    runUntil(() -> hidden.addresses().stream().anyMatch(Multiaddr::isRelayed));
    assertThat(hosts.await(caller.connect(target)).remotePeer()).isEqualTo(hidden.id());
  }

  @Test
  void givenConnectedPeers_whenAReservationIsMade_thenTheyLearnTheRelayedAddress() {
    serve(RelayLimits.DEFAULT);
    hosts.await(caller.connect(MemoryHosts.addresses(hidden)));
    schedule.runFor(Duration.ofSeconds(5));
    assertThat(caller.peers().addresses(hidden.id())).noneMatch(Multiaddr::isRelayed);
    PeerAddresses target = reserved();
    runUntil(() -> caller.peers().addresses(hidden.id()).containsAll(target.addresses()));
  }

  @Test
  void givenARelayedConnection_whenADirectOneIsMade_thenItIsUsedAndTheRelayedOneCloses() {
    serve(RelayLimits.DEFAULT);
    Connection relayed = hosts.await(caller.connect(reserved()));
    Connection direct = hosts.await(hidden.connect(caller.addresses().get(0)));
    runUntil(() -> direct.isOpen() && caller.connections().size() == 3);
    Stream stream = hosts.await(caller.open(hidden.id(), List.of(ECHO)));
    assertThat(stream.connection().isLimited()).isFalse();
    runUntil(() -> !relayed.isOpen());
    assertThat(direct.isOpen()).isTrue();
  }

  @Test
  void givenAKnownRelay_whenARouteNamesAnotherAddressOfIt_thenTheKnownOneIsDialled() {
    serve(RelayLimits.DEFAULT);
    reserved();
    NetworkHost stranger = host("stranger");
    List<Connection> dialled = new ArrayList<>();
    stranger.listen(
        new ConnectionListener() {
          @Override
          public void connected(Connection connection) {
            dialled.add(connection);
          }
        });
    caller.peers().add(MemoryHosts.addresses(relay));
    Multiaddr reported = RelayedAddress.through(relay.id(), stranger.addresses().get(0));
    hosts.await(caller.connect(new PeerAddresses(hidden.id(), List.of(reported))));
    assertThat(dialled).isEmpty();
    assertThat(caller.peers().addresses(relay.id())).isEqualTo(relay.addresses());
  }

  @Test
  void givenAKnownRelayThatHasMoved_whenARouteNamesItsNewAddress_thenThePeerIsReached() {
    serve(RelayLimits.DEFAULT);
    PeerAddresses target = reserved();
    caller.peers().add(new PeerAddresses(relay.id(), List.of(Multiaddr.parse("/memory/former"))));
    assertThat(hosts.await(caller.connect(target)).remotePeer()).isEqualTo(hidden.id());
  }

  @Test
  void givenARelayThatIsAway_whenARouteNamesAnotherAddressOfIt_thenTheKnownOneStaysTheOnlyOne() {
    caller.peers().add(MemoryHosts.addresses(relay));
    List<Multiaddr> known = relay.addresses();
    hosts.network().crash("relay");
    Multiaddr reported = RelayedAddress.through(relay.id(), Multiaddr.parse("/memory/wrong"));
    assertThatThrownBy(
            () -> hosts.await(caller.connect(new PeerAddresses(hidden.id(), List.of(reported)))))
        .hasMessageContaining("connection refused");
    assertThat(caller.peers().addresses(relay.id())).isEqualTo(known);
  }

  @Test
  void givenSeveralRelaysInARow_whenDialled_thenNoTransportServesTheAddress() {
    String twice = "/p2p/" + relay.id() + "/p2p-circuit/p2p/" + hidden.id() + "/p2p-circuit";
    assertThat(RelayedAddress.read(Multiaddr.parse(twice))).isEmpty();
    assertThat(RelayedAddress.read(Multiaddr.parse("/p2p-circuit"))).isEmpty();
  }

  @Test
  void givenAPeerThatIgnoresTheLimit_whenItSendsMore_thenTheRelayResetsTheCircuit() {
    serve(SMALL);
    reserved();
    var forwarded = new Received();
    hidden.handle(
        List.of(RelayTransport.STOP_PROTOCOL),
        stream -> {
          stream.read(forwarded);
          stream.write(MessageReader.frame(StopMessage.status(RelayStatus.OK).encode()));
        });
    Connection toRelay = hosts.await(caller.connect(MemoryHosts.addresses(relay)));
    Stream hop = hosts.await(RelayTransport.openHop(toRelay));
    hop.read(new Received());
    hop.write(MessageReader.frame(HopMessage.connect(hidden.id()).encode()));
    schedule.runFor(Duration.ofSeconds(1));

    hop.write(Bytes.wrap(new byte[100_000]));
    schedule.runFor(Duration.ofSeconds(1));
    assertThat(forwarded.failure()).isNotNull();
    assertThat(forwarded.count()).isBetween(32_000, 66_000);
  }
}
