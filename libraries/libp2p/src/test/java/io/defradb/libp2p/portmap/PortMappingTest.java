package io.defradb.libp2p.portmap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.libp2p.testing.HomeNetworks;
import io.defradb.libp2p.testing.MappingRouter;
import io.defradb.libp2p.testing.PeerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer behind a router with miniupnpd, in network namespaces of this machine. */
@Tag("long")
class PortMappingTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String TCP = "listen=/ip4/0.0.0.0/tcp/4001";
  private static final String QUIC = "listen=/ip4/0.0.0.0/udp/4001/quic-v1";

  @TempDir Path folder;

  /** Waits until a peer announces an address with the router's IP and a protocol. */
  private static String awaitMapped(PeerProcess peer, MappingRouter router, String protocol) {
    String start = "/ip4/" + router.externalIp() + "/" + protocol + "/";
    return await()
        .atMost(PATIENCE)
        .until(() -> find(peer, start), Optional::isPresent)
        .orElseThrow();
  }

  private static Optional<String> find(PeerProcess peer, String start) throws IOException {
    return Stream.of(peer.call("addresses").split(" "))
        .filter(address -> address.startsWith(start))
        .findFirst();
  }

  private void assertDialled(HomeNetworks networks, PeerProcess peer, String address)
      throws IOException {
    try (PeerProcess caller = networks.publicPeer()) {
      assertThat(caller.call("connect " + address)).isEqualTo("direct");
      assertThat(caller.call("remote " + peer.id())).isEqualTo(address.replaceAll("/p2p/.*", ""));
      assertThat(caller.call("echo " + peer.id())).isEqualTo("hello");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "force_igd_desc_v1=yes",
        "force_igd_desc_v1=no",
        "enable_upnp=no\nenable_natpmp=yes"
      })
  void givenARouterThatMapsPorts_thenThePeerCanBeDialledByTcpAndQuicUntilItStops(String settings)
      throws Exception {
    try (var networks = new HomeNetworks(true);
        var router = new MappingRouter(networks, folder, settings);
        PeerProcess peer = networks.homePeer(1, "port-mapping", TCP, QUIC)) {
      assertThat(awaitMapped(peer, router, "tcp")).contains("/tcp/4001/");
      assertDialled(networks, peer, awaitMapped(peer, router, "tcp"));
      assertDialled(networks, peer, awaitMapped(peer, router, "udp"));
      assertThat(router.hasMappings()).isTrue();

      peer.stop();

      assertThat(router.hasMappings()).isFalse();
    }
  }

  @Test
  void givenARouterThatRefusesThePortNumber_thenAnotherOneIsMappedAndPeersConfirmIt()
      throws Exception {
    try (var networks = new HomeNetworks(true);
        var router = new MappingRouter(networks, folder, "deny 4001 0.0.0.0/0 0-65535");
        PeerProcess peer = networks.homePeer(1, "port-mapping");
        PeerProcess checker = networks.publicPeer()) {
      String mapped = awaitMapped(peer, router, "tcp");
      assertThat(mapped).doesNotContain("/tcp/4001/");

      peer.call("connect /ip4/" + HomeNetworks.PUBLIC_IP + "/tcp/4001/p2p/" + checker.id());

      peer.awaitAnswer("reachable", mapped.replaceAll("/p2p/.*", ""));
    }
  }

  @Test
  void givenAMappedPort_whenTheRouterRestarts_thenItIsMappedAgain() throws Exception {
    try (var networks = new HomeNetworks(true);
        var router = new MappingRouter(networks, folder, "");
        PeerProcess peer = networks.homePeer(1, "port-mapping")) {
      awaitMapped(peer, router, "tcp");

      router.restart();

      await().atMost(PATIENCE).until(router::hasMappings);
      assertDialled(networks, peer, awaitMapped(peer, router, "tcp"));
    }
  }
}
