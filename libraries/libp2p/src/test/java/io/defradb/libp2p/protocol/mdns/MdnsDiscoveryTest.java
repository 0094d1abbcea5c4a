package io.defradb.libp2p.protocol.mdns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.defradb.libp2p.transport.udp.UdpMulticastGroup;
import io.defradb.multiformats.Bytes;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Discovery on the loopback interface, with real datagrams. */
@Tag("slow")
class MdnsDiscoveryTest {
  private static final InetSocketAddress GROUP = new InetSocketAddress("224.0.0.251", 5353);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final TcpLoops loops = new TcpLoops(1, Thread::new);
  private final TcpHosts hosts = new TcpHosts();

  @AfterEach
  void close() {
    hosts.close();
    loops.close();
  }

  private static boolean isLoopback(NetworkInterface network) {
    try {
      return network.isLoopback();
    } catch (SocketException gone) {
      return false;
    }
  }

  private UdpMulticastGroup group() {
    return UdpMulticastGroup.join(loops, GROUP, MdnsDiscoveryTest::isLoopback);
  }

  private static boolean isConnected(NetworkHost host, NetworkHost peer) {
    return host.connections().stream().anyMatch(it -> it.remotePeer().equals(peer.id()));
  }

  @Test
  void givenHostsThatDoNotKnowEachOther_whenDiscovering_thenTheyConnect() {
    NetworkHost one = TcpHosts.listening(hosts.host("one"));
    NetworkHost two = TcpHosts.listening(hosts.host("two"));
    try (var first = MdnsDiscovery.start(one, group(), new Random(1));
        var second = MdnsDiscovery.start(two, group(), new Random(2))) {
      await().atMost(PATIENCE).until(() -> isConnected(one, two) && isConnected(two, one));
      NetworkHost dialler = one.id().compareTo(two.id()) < 0 ? one : two;
      assertThat(dialler.connections()).singleElement().matches(Connection::isOutbound);
    }
  }

  @Test
  void givenAHostThatCannotBeDialled_whenDiscovering_thenItFindsTheOthers() {
    NetworkHost silent = hosts.host("silent");
    NetworkHost other = TcpHosts.listening(hosts.host("other"));
    try (var first = MdnsDiscovery.start(other, group(), new Random(1));
        var second = MdnsDiscovery.start(silent, group(), new Random(2))) {
      await().atMost(PATIENCE).until(() -> isConnected(silent, other));
    }
  }

  private static PeerId peer(int number) {
    return PeerId.of(MemoryHosts.key("peer-" + number).publicKey());
  }

  @Test
  void givenAnnouncementsOfManyPeers_whenReceived_thenFewAreDialled() {
    var recent = new RecentPeers();
    int dialled = 0;
    for (int i = 0; i < 1000; i++) {
      if (recent.add(peer(i), Set.of(), i)) {
        dialled++;
      }
    }
    assertThat(dialled).isEqualTo(64);
    assertThat(recent.add(peer(0), Set.of(), Duration.ofSeconds(30).toNanos())).isFalse();
    assertThat(recent.add(peer(0), Set.of(), Duration.ofSeconds(61).toNanos())).isTrue();
  }

  @Test
  void givenManyConnectedPeers_whenFurtherOnesAreAnnounced_thenTheyAreNotDialled() {
    var recent = new RecentPeers();
    Set<PeerId> connected = new HashSet<>();
    long now = 0;
    for (int i = 0; i < 64; i++) {
      now += Duration.ofSeconds(10).toNanos();
      assertThat(recent.add(peer(i), connected, now)).isTrue();
      connected.add(peer(i));
    }
    now += Duration.ofHours(1).toNanos();
    assertThat(recent.add(peer(64), connected, now)).isFalse();
    connected.remove(peer(0));
    assertThat(recent.add(peer(64), connected, now)).isTrue();
  }

  @Test
  void givenAnotherProgramInTheGroup_whenItSendsGarbage_thenDiscoveryGoesOn() {
    NetworkHost one = TcpHosts.listening(hosts.host("one"));
    NetworkHost two = TcpHosts.listening(hosts.host("two"));
    try (var other = group();
        var first = MdnsDiscovery.start(one, group(), new Random(1))) {
      other.send(Bytes.hex("00ff"));
      var peer = new PeerAddresses(two.id(), two.addresses());
      other.send(PeerAnnouncement.of("two", peer).orElseThrow());
      await().atMost(PATIENCE).until(() -> isConnected(one, two));
    }
  }
}
