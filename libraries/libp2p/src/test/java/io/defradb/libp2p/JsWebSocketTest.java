package io.defradb.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.testing.Echo;
import io.defradb.libp2p.testing.JsPeer;
import io.defradb.libp2p.testing.LoopbackCertificate;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.libp2p.transport.websocket.WebSocketTls;
import io.defradb.multiformats.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections with js-libp2p over WebSocket. */
@Tag("long")
class JsWebSocketTest {
  private static final String ECHO = "/echo/1.0.0";
  private static final int MUCH = 1 << 20;

  @TempDir Path directory;

  private JsPeer start(LoopbackCertificate certificate, String address) throws Exception {
    String file = certificate.certificateFile().toString();
    return JsPeer.start(
        Map.of(
            "LISTEN",
            address,
            "CERTIFICATE",
            file,
            "KEY",
            certificate.keyFile().toString(),
            "NODE_EXTRA_CA_CERTS",
            file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/ws", "/tls/ws"})
  void givenAWebSocketOfJs_whenDialled_thenAMegabyteComesBack(String suffix) throws Exception {
    LoopbackCertificate certificate = LoopbackCertificate.in(directory);
    try (JsPeer peer = start(certificate, "/ip4/127.0.0.1/tcp/0" + suffix);
        var hosts = new TcpHosts(WebSocketTls.of(certificate.context()))) {
      NetworkHost host = hosts.host("one");
      TcpHosts.await(host.connect(peer.addresses()));
      byte[] much = new byte[MUCH];
      new Random(3).nextBytes(much);
      assertThat(Echo.reply(host, peer.id(), ECHO, Bytes.wrap(much))).isEqualTo(Bytes.wrap(much));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/ws", "/tls/ws"})
  void givenOurWebSocket_whenJsDials_thenAMegabyteComesBack(String suffix) throws Exception {
    LoopbackCertificate certificate = LoopbackCertificate.in(directory);
    try (JsPeer peer = start(certificate, "/ip4/127.0.0.1/tcp/0");
        var hosts = new TcpHosts(WebSocketTls.of(certificate.context()))) {
      NetworkHost host = hosts.host("one");
      host.handle(List.of(ECHO), Echo::serve);
      host.bind(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0" + suffix)));
      peer.call("dial", Map.of("address", host.addresses().get(0) + "/p2p/" + host.id()));
      assertThat(peer.call("echo", Map.of("peer", host.id().toString(), "bytes", MUCH)))
          .hasToString("{\"count\":" + MUCH + "}");
      assertThat(TcpHosts.await(new Ping(host, new Random(1)).ping(peer.id()))).isPositive();
    }
  }
}
