package io.defradb.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.libp2p.testing.GoPeer;
import io.defradb.libp2p.testing.HomeNetworks;
import io.defradb.libp2p.testing.JsPeer;
import io.defradb.libp2p.testing.PeerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Peers behind routers that translate addresses, in network namespaces of this machine. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class NatTraversalTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String TCP = "/tcp/4001";
  private static final String QUIC = "/udp/4001/quic-v1";
  private static final String LISTEN_QUIC = "/ip4/0.0.0.0" + QUIC;

  private static String address(PeerProcess relay) {
    return address(relay, TCP);
  }

  private static String address(PeerProcess relay, String port) {
    return "/ip4/" + HomeNetworks.PUBLIC_IP + port + "/p2p/" + relay.id();
  }

  private static String through(PeerProcess relay, PeerProcess peer) {
    return through(address(relay), peer);
  }

  private static String through(String relay, PeerProcess peer) {
    return relay + "/p2p-circuit/p2p/" + peer.id();
  }

  private static void awaitDirect(PeerProcess peer, PeerProcess other) {
    awaitDirect(peer, other.id());
  }

  private static void awaitDirect(PeerProcess peer, String otherId) {
    peer.awaitAnswer("ways " + otherId, "direct");
  }

  private static void awaitRelayed(PeerProcess peer) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(peer.call("addresses")).contains("p2p-circuit"));
  }

  @Test
  void givenTwoPeersBehindRouters_whenConnectedThroughARelay_thenTheyBecomeDirectlyConnected()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service");
        PeerProcess one = networks.homePeer(1, "relay=" + address(relay));
        PeerProcess two = networks.homePeer(2, "relay=" + address(relay))) {
      awaitRelayed(one);
      assertThat(two.call("connect " + through(relay, one))).isEqualTo("relayed");
      assertThat(two.call("echo " + one.id())).isEqualTo("hello");
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            assertThat(two.call("ways " + one.id())).isEqualTo("direct");
            assertThat(one.call("ways " + two.id())).isEqualTo("direct");
          });
      assertThat(two.call("echo " + one.id())).isEqualTo("hello");
      assertThat(one.call("echo " + two.id())).isEqualTo("hello");
    }
  }

  @Test
  void givenADirectConnection_whenARouterGetsAnotherAddress_thenItIsReplacedByAnotherDirectOne()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service");
        PeerProcess one = networks.homePeer(1, "relay=" + address(relay));
        PeerProcess two = networks.homePeer(2, "relay=" + address(relay))) {
      awaitRelayed(one);
      two.call("connect " + through(relay, one));
      awaitDirect(two, one);
      networks.changeAddress(1);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(two.call("ways " + one.id())).isEmpty());
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(two.call("echo " + one.id())).isEqualTo("hello"));
      awaitDirect(two, one);
    }
  }

  @Test
  void givenRoutersWithUnpredictablePorts_whenConnectedThroughARelay_thenPeersStayRelayed()
      throws Exception {
    try (var networks = new HomeNetworks(true);
        PeerProcess relay = networks.publicPeer("relay-service");
        PeerProcess one = networks.homePeer(1, "relay=" + address(relay));
        PeerProcess two = networks.homePeer(2)) {
      awaitRelayed(one);
      assertThat(two.call("connect " + through(relay, one))).isEqualTo("relayed");
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(one.call("failed " + two.id())).isEqualTo("true"));
      assertThat(two.call("echo " + one.id())).isEqualTo("hello");
      assertThat(two.call("ways " + one.id())).isEqualTo("relayed");
    }
  }

  @Test
  void givenAPeerThatNobodyCanDial_whenARelayIsConnected_thenItIsUsedWithoutBeingConfigured()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service");
        PeerProcess one = networks.homePeer(1);
        PeerProcess two = networks.homePeer(2)) {
      assertThat(one.call("connect " + address(relay))).isEqualTo("direct");
      awaitRelayed(one);
      assertThat(two.call("connect " + through(relay, one))).isEqualTo("relayed");
      assertThat(two.call("echo " + one.id())).isEqualTo("hello");
    }
  }

  @Test
  void givenPeersWithQuicAlone_whenConnectedThroughARelay_thenTheyBecomeDirectlyConnected()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service", "listen=" + LISTEN_QUIC);
        PeerProcess one = peerAt(QUIC, networks, 1, relay);
        PeerProcess two = peerAt(QUIC, networks, 2, relay)) {
      awaitRelayed(one);
      assertThat(two.call("connect " + through(address(relay, QUIC), one))).isEqualTo("relayed");
      assertThat(two.call("echo " + one.id())).isEqualTo("hello");
      awaitDirect(one, two);
      awaitDirect(two, one);
      assertThat(two.call("echo " + one.id())).isEqualTo("hello");
      assertThat(one.call("echo " + two.id())).isEqualTo("hello");
    }
  }

  @Test
  void givenADirectQuicConnection_whenARouterGetsAnotherAddress_thenThereIsADirectOneAgain()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service", "listen=" + LISTEN_QUIC);
        PeerProcess one = peerAt(QUIC, networks, 1, relay);
        PeerProcess two = peerAt(QUIC, networks, 2, relay)) {
      awaitRelayed(one);
      two.call("connect " + through(address(relay, QUIC), one));
      awaitDirect(two, one);
      networks.changeAddress(1);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            assertThat(two.call("echo " + one.id())).isEqualTo("hello");
            assertThat(two.call("ways " + one.id())).isEqualTo("direct");
            assertThat(two.call("remote " + one.id())).startsWith("/ip4/198.51.100.21/");
          });
    }
  }

  private static PeerProcess peerAt(String port, HomeNetworks networks, int home, PeerProcess relay)
      throws IOException {
    return networks.homePeer(home, "listen=/ip4/0.0.0.0" + port, "relay=" + address(relay, port));
  }

  @Test
  void givenPeersWithTcpAndQuic_whenConnectedThroughARelay_thenTheyBecomeDirectlyConnected()
      throws Exception {
    String[] options = {"listen=/ip4/0.0.0.0/tcp/4001", "listen=" + LISTEN_QUIC};
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service", "listen=" + LISTEN_QUIC);
        PeerProcess one =
            networks.homePeer(1, options[0], options[1], "relay=" + address(relay, QUIC));
        PeerProcess two = networks.homePeer(2, options)) {
      awaitRelayed(one);
      two.call("connect " + through(address(relay, QUIC), one));
      awaitDirect(one, two);
      awaitDirect(two, one);
      assertThat(two.call("remote " + one.id())).startsWith("/ip4/198.51.100.11/");
      assertThat(one.call("remote " + two.id())).startsWith("/ip4/198.51.100.12/");
    }
  }

  static Stream<Arguments> goPeers() {
    return Stream.of(GoPeer.values())
        .flatMap(version -> Stream.of(Arguments.of(version, TCP), Arguments.of(version, QUIC)));
  }

  /** Waits until Go has learned its address: it replaces only connections that are opened later. */
  private static void awaitHolePunching(PeerProcess go) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(go.call("protocols")).contains("/libp2p/dcutr"));
  }

  @ParameterizedTest
  @MethodSource("goPeers")
  void givenGoBehindARouter_whenItIsCalledThroughARelay_thenItBecomesDirectlyConnected(
      GoPeer version, String port) throws Exception {
    String listen = "/ip4/0.0.0.0" + port;
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service", "listen=" + listen);
        PeerProcess own = peerAt(port, networks, 1, relay);
        PeerProcess go = networks.homeGoPeer(2, version, listen)) {
      assertThat(go.call("reserve " + address(relay, port))).startsWith("reserved");
      awaitHolePunching(go);
      awaitRelayed(own);
      assertThat(own.call("connect " + through(address(relay, port), go))).isEqualTo("relayed");
      awaitDirect(own, go);
      assertThat(own.call("echo " + go.id())).isEqualTo("hello");
    }
  }

  @ParameterizedTest
  @MethodSource("goPeers")
  void givenGoBehindARouter_whenItCallsThroughARelay_thenItBecomesDirectlyConnected(
      GoPeer version, String port) throws Exception {
    String listen = "/ip4/0.0.0.0" + port;
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service", "listen=" + listen);
        PeerProcess own = peerAt(port, networks, 1, relay);
        PeerProcess go = networks.homeGoPeer(2, version, listen)) {
      awaitRelayed(own);
      assertThat(go.call("connect " + address(relay, port))).isEqualTo("direct");
      awaitHolePunching(go);
      assertThat(go.call("connect " + through(address(relay, port), own))).contains("relayed");
      awaitDirect(own, go);
      assertThat(go.call("echo " + own.id())).isEqualTo("hello");
    }
  }

  /** js-libp2p dials from other ports than it listens on, so one router forwards a port. */
  @Test
  void givenJsBehindARouter_whenItIsCalledThroughARelay_thenItGetsItselfDialledDirectly()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service");
        PeerProcess own = peerAt(TCP, networks, 1, relay);
        JsPeer js = jsPeer(networks, networks.forwardPort(2))) {
      js.call("reserve", Map.of("address", address(relay)));
      awaitRelayed(own);
      assertThat(own.call("connect " + address(relay) + "/p2p-circuit/p2p/" + js.id()))
          .isEqualTo("relayed");
      awaitDirect(own, js.id().toString());
      assertThat(own.call("echo " + js.id())).isEqualTo("hello");
    }
  }

  @Test
  void givenJsBehindARouter_whenItCallsThroughARelay_thenItIsMadeToDialDirectly() throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess relay = networks.publicPeer("relay-service");
        PeerProcess own = peerAt(TCP, networks, 1, relay);
        JsPeer js = jsPeer(networks, "/ip4/198.51.100.12" + TCP)) {
      networks.forwardPort(1);
      awaitRelayed(own);
      js.call("dial", Map.of("address", through(relay, own)));
      awaitDirect(own, js.id().toString());
      assertThat(own.call("echo " + js.id())).isEqualTo("hello");
    }
  }

  private static JsPeer jsPeer(HomeNetworks networks, String announced)
      throws IOException, InterruptedException {
    return networks.homeJsPeer(
        2, Map.of("LISTEN", "/ip4/0.0.0.0" + TCP, "ANNOUNCE", announced, "NAT", "dcutr"));
  }

  @Test
  void givenAPublicPeerWithQuic_whenOthersCheckIt_thenItLearnsThatItIsReachable() throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess server = networks.publicPeer();
        PeerProcess own = networks.publicPeer("listen=/ip4/0.0.0.0/udp/4002/quic-v1")) {
      own.call("connect " + address(server));
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(own.call("reachable"))
                  .isEqualTo("/ip4/" + HomeNetworks.PUBLIC_IP + "/udp/4002/quic-v1"));
      assertThat(own.call("reachability")).isEqualTo("REACHABLE");
    }
  }
}
