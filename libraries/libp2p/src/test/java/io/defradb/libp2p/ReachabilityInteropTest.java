package io.defradb.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.libp2p.testing.GoPeer;
import io.defradb.libp2p.testing.HomeNetworks;
import io.defradb.libp2p.testing.JsPeer;
import io.defradb.libp2p.testing.PeerProcess;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** AutoNAT v1 with go-libp2p and js-libp2p, in network namespaces of this machine. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class ReachabilityInteropTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String LISTEN = "/ip4/0.0.0.0/tcp/4001";
  private static final String PUBLIC = "/ip4/" + HomeNetworks.PUBLIC_IP + "/tcp/4001";
  private static final Map<String, String> JS = Map.of("LISTEN", LISTEN, "NAT", "autonat");

  @ParameterizedTest
  @EnumSource
  void givenGoAsServer_whenPeersAsk_thenOnlyTheOneWithAForwardedPortIsReachable(GoPeer version)
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess go = networks.publicGoPeer(version, LISTEN);
        PeerProcess open = networks.homePeer(1);
        PeerProcess closed = networks.homePeer(2)) {
      String forwarded = networks.forwardPort(1);
      go.call("remove /libp2p/autonat/2/dial-request");
      open.call("connect " + PUBLIC + "/p2p/" + go.id());
      closed.call("connect " + PUBLIC + "/p2p/" + go.id());
      open.awaitAnswer("reachable", forwarded);
      closed.awaitAnswer("reachability", "UNREACHABLE");
    }
  }

  /** js-libp2p takes the open connection for the one that it should dial, and closes it. */
  @Test
  void givenJsAsServer_whenItClosesTheConnection_thenTheNextOneStaysAndNothingIsConcluded()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        JsPeer js = networks.publicJsPeer(JS);
        PeerProcess own = networks.homePeer(1)) {
      String connect = "connect " + PUBLIC + "/p2p/" + js.id();
      assertThat(own.call(connect)).isEqualTo("direct");
      own.awaitAnswer("ways " + js.id(), "");
      assertThat(own.call(connect)).isEqualTo("direct");
      await()
          .during(Duration.ofSeconds(8))
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(own.call("ways " + js.id())).isEqualTo("direct"));
      assertThat(own.call("reachability")).isEqualTo("UNKNOWN");
    }
  }

  @Test
  void givenJsAsClient_whenItsAddressIsDialled_thenItAnnouncesIt() throws Exception {
    try (var networks = new HomeNetworks(false);
        JsPeer js = networks.publicJsPeer(JS);
        PeerProcess own = networks.homePeer(1)) {
      assertThat(js.call("addresses", Map.of()).toString()).doesNotContain(PUBLIC);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            // As a server, js-libp2p may close the first connection before it has asked.
            own.call("connect " + PUBLIC + "/p2p/" + js.id());
            assertThat(js.call("addresses", Map.of()).toString()).contains(PUBLIC);
          });
    }
  }
}
