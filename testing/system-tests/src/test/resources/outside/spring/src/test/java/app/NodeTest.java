package app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.junit.NodeExtension;
import io.defradb.libp2p.Libp2p;
import io.defradb.node.DefraNode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringBootVersion;

class NodeTest {
  private static final String QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";

  @RegisterExtension
  static final NodeExtension NODE =
      NodeExtension.withTypes("type Lake { name: String }")
          .configure(node -> node.listenForPeers("/ip4/127.0.0.1/tcp/0/ws"));

  @Test
  void givenTheExtension_thenItsNodeServesClientsMetricsAndPeers() throws Exception {
    assertThat(NODE.client().graphql("{ Lake { name } }", Map.of())).hasToString("{\"Lake\":[]}");
    assertThat(NODE.client().exchange("GET", "/metrics", null).isSuccess()).isTrue();
    try (var peer = Libp2p.builder().start()) {
      assertThat(peer.ping(NODE.peerAddress())).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  @Test
  void givenAQuicAddress_thenItWorksOrEveryAttemptNamesTheRemedy() {
    var quic = DefraNode.builder().listenForPeers(QUIC);
    try (var peer = Libp2p.builder().start()) {
      if (SpringBootVersion.getVersion().startsWith("3.")) {
        assertThatThrownBy(quic::start).hasMessageContaining("Netty 4.2");
        String address = NODE.peerAddress().replace("/tcp/", "/udp/").replace("/ws/", "/quic-v1/");
        assertThatThrownBy(peer.ping(address)::join).hasMessageContaining("Netty 4.2");
        assertThatThrownBy(peer.ping(address)::join).hasMessageContaining("Netty 4.2");
      } else {
        try (var node = quic.start()) {
          assertThat(peer.ping(node.peerAddresses().get(0))).succeedsWithin(Duration.ofMinutes(1));
        }
      }
    }
  }
}
