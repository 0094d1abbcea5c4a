package io.defradb.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.testing.Echo;
import io.defradb.libp2p.testing.GoPeer;
import io.defradb.libp2p.testing.JsPeer;
import io.defradb.libp2p.testing.PeerProcess;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Connections with go-libp2p over QUIC and WebSocket, and with js-libp2p over QUIC, dialled by
 * either side.
 */
@Tag("long")
class TransportInteropTest {
  private static final String ECHO = "/echo/1.0.0";
  private static final String QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";
  private static final String WEB_SOCKET = "/ip4/127.0.0.1/tcp/0/ws";
  private static final int MUCH = 1 << 20;

  private final TcpHosts hosts = new TcpHosts();
  private final NetworkHost host = hosts.host("one");

  @AfterEach
  void close() {
    hosts.close();
  }

  /** Listens and returns the address with the peer ID. */
  private String listen(String address) {
    host.handle(List.of(ECHO), Echo::serve);
    host.bind(List.of(Multiaddr.parse(address)));
    return host.addresses().get(0) + "/p2p/" + host.id();
  }

  private void assertMuchComesBack(PeerId peer, String listened) {
    AddressProtocol transport = Multiaddr.parse(listened).last().protocol();
    assertThat(host.connections())
        .isNotEmpty()
        .allMatch(open -> open.remoteAddress().has(transport));
    byte[] much = new byte[MUCH];
    new Random(3).nextBytes(much);
    assertThat(Echo.reply(host, peer, ECHO, Bytes.wrap(much))).isEqualTo(Bytes.wrap(much));
    assertThat(TcpHosts.await(new Ping(host, new Random(1)).ping(peer))).isPositive();
  }

  static Stream<Arguments> goPeers() {
    return Stream.of(GoPeer.values())
        .flatMap(
            version -> Stream.of(Arguments.of(version, QUIC), Arguments.of(version, WEB_SOCKET)));
  }

  @ParameterizedTest
  @MethodSource("goPeers")
  void givenGo_whenWeDial_thenStreamsWork(GoPeer version, String listened) throws Exception {
    try (PeerProcess go = version.start(listened)) {
      Multiaddr address = Multiaddr.parse(go.call("addresses").split(" ")[0]);
      TcpHosts.await(host.connect(address.withoutLast().orElseThrow()));
      assertMuchComesBack(PeerId.parse(go.id()), listened);
    }
  }

  @ParameterizedTest
  @MethodSource("goPeers")
  void givenGo_whenItDials_thenStreamsWork(GoPeer version, String listened) throws Exception {
    try (PeerProcess go = version.start(listened)) {
      assertThat(go.call("connect " + listen(listened))).isEqualTo("direct");
      assertThat(go.call("echo " + host.id())).isEqualTo("hello");
      assertMuchComesBack(PeerId.parse(go.id()), listened);
    }
  }

  @Test
  void givenJs_whenWeDial_thenStreamsWork() throws Exception {
    JsPeer.assumeQuic();
    try (JsPeer js = JsPeer.start(Map.of("LISTEN", QUIC))) {
      TcpHosts.await(host.connect(js.addresses()));
      assertMuchComesBack(js.id(), QUIC);
    }
  }

  @Test
  void givenJs_whenItDials_thenStreamsWork() throws Exception {
    JsPeer.assumeQuic();
    try (JsPeer js = JsPeer.start()) {
      js.call("dial", Map.of("address", listen(QUIC)));
      assertThat(js.call("echo", Map.of("peer", host.id().toString(), "bytes", MUCH)))
          .hasToString("{\"count\":" + MUCH + "}");
      assertMuchComesBack(js.id(), QUIC);
    }
  }
}
