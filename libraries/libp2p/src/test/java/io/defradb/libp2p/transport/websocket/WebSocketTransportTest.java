package io.defradb.libp2p.transport.websocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.testing.Echo;
import io.defradb.libp2p.testing.LoopbackCertificate;
import io.defradb.libp2p.testing.Received;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.defradb.libp2p.transport.tcp.TcpSockets;
import io.defradb.libp2p.transport.tcp.TcpTransport;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class WebSocketTransportTest {
  private static final String ECHO = "/test/echo/1.0.0";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static TcpHosts hosts;
  private static int count;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    hosts = new TcpHosts(WebSocketTls.of(LoopbackCertificate.in(directory).context()));
  }

  @AfterAll
  static void close() {
    hosts.close();
  }

  private static NetworkHost host(TcpHosts from) {
    return from.host("host-" + count++);
  }

  private static NetworkHost listening(String suffix) {
    NetworkHost host = host(hosts);
    host.handle(List.of(ECHO), Echo::serve);
    host.bind(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0" + suffix)));
    return host;
  }

  private static int port(NetworkHost host) {
    return Integer.parseInt(host.addresses().get(0).parts().get(1).valueText());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/ws", "/tls/ws", "/wss", "/tls/sni/localhost/ws"})
  void givenTwoHosts_whenOneDials_thenMegabytesGoBothWays(String suffix) {
    NetworkHost server = listening(suffix);
    NetworkHost client = host(hosts);
    Connection connection = TcpHosts.await(client.connect(TcpHosts.addresses(server)));
    assertThat(connection.remoteAddress())
        .isEqualTo(server.addresses().get(0))
        .asString()
        .endsWith(suffix);

    byte[] much = new byte[3 << 20];
    new Random(5).nextBytes(much);
    var received = new Received();
    Stream stream = TcpHosts.await(connection.open(List.of(ECHO)));
    stream.read(received);
    stream.write(Bytes.wrap(much));
    stream.closeWrite();
    await().atMost(PATIENCE).until(received::hasEnded);
    assertThat(received.bytes()).isEqualTo(Bytes.wrap(much));
    assertThat(TcpHosts.await(new Ping(server, new Random(1)).ping(client.id()))).isPositive();
  }

  @Test
  void givenAHostName_whenDialled_thenTheCertificateMayHaveTheName() {
    NetworkHost server = listening("/wss");
    Multiaddr named = Multiaddr.parse("/dns4/localhost/tcp/" + port(server) + "/wss");
    assertThat(TcpHosts.await(host(hosts).connect(named)).remotePeer()).isEqualTo(server.id());
  }

  @Test
  void givenAWebSocketThatListensFirst_whenTcpDialsFromItsListenPort_thenItIsThatOfTcp()
      throws Exception {
    try (var loops = new TcpLoops(1, Thread::new);
        var peer = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
      var sockets = new TcpSockets(loops, Runnable::run);
      var tcp = new TcpTransport(sockets);
      var webSocket = new WebSocketTransport(sockets, Runnable::run, WebSocketTls.DEFAULT);
      Multiaddr any = Multiaddr.parse("/ip4/127.0.0.1/tcp/0");
      try (var first = webSocket.listen(Multiaddr.parse(any + "/ws"), Pipe::close);
          var second = tcp.listen(any, Pipe::close)) {
        Multiaddr target = Multiaddr.parse("/ip4/127.0.0.1/tcp/" + peer.getLocalPort());
        Pipe pipe = TcpHosts.await(tcp.dialFromListenPort(target, PATIENCE));
        assertThat(pipe.localAddress()).isEqualTo(second.address()).isNotEqualTo(first.address());
        pipe.loop().execute(pipe::close);
      }
    }
  }

  @Test
  void givenAClosedConnection_whenThePeerLooks_thenItIsGone() {
    NetworkHost server = listening("/ws");
    NetworkHost client = host(hosts);
    TcpHosts.await(client.connect(TcpHosts.addresses(server))).close();
    await().atMost(PATIENCE).until(() -> server.connections().isEmpty());
  }

  @Test
  void givenACertificateThatNobodyTrusts_whenDialled_thenTheConnectionIsRefused() {
    NetworkHost server = listening("/tls/ws");
    try (var others = new TcpHosts()) {
      NetworkHost client = host(others);
      assertThatThrownBy(() -> TcpHosts.await(client.connect(TcpHosts.addresses(server))))
          .hasMessageContaining("unable to find valid certification path");
      assertThat(client.connections()).isEmpty();
    }
  }

  @Test
  void givenNoCertificate_whenListeningSecurely_thenItIsRefused() {
    try (var others = new TcpHosts()) {
      NetworkHost host = host(others);
      assertThatThrownBy(() -> host.bind(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0/wss"))))
          .isInstanceOfSatisfying(
              DefraException.class,
              failure -> assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
          .hasMessageContaining("a certificate is needed");
    }
  }

  @Test
  void givenAnHttpServerWithoutWebSockets_whenDialled_thenItFails() throws Exception {
    try (var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      CompletableFuture.runAsync(() -> answerNotFound(server));
      Multiaddr address = Multiaddr.parse("/ip4/127.0.0.1/tcp/" + server.getLocalPort() + "/ws");
      assertThatThrownBy(() -> TcpHosts.await(host(hosts).connect(address)))
          .hasMessageContaining("404 Not Found");
    }
  }

  private static void answerNotFound(ServerSocket server) {
    try (Socket guest = server.accept()) {
      guest
          .getOutputStream()
          .write(
              "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      guest.getInputStream().readAllBytes();
    } catch (IOException closed) {
      // the client has left
    }
  }

  @Test
  void givenAnOrdinaryHttpRequest_whenReceived_thenItIsABadRequest() throws Exception {
    NetworkHost server = listening("/ws");
    try (var browser = new Socket(InetAddress.getLoopbackAddress(), port(server))) {
      browser
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      String answer =
          new String(browser.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertThat(answer).startsWith("HTTP/1.1 4");
    }
  }

  @Test
  void givenAClientThatSendsText_whenReceived_thenTheWebSocketEnds() {
    NetworkHost server = listening("/ws");
    var ended = new CompletableFuture<Void>();
    WebSocket client =
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .buildAsync(URI.create("ws://127.0.0.1:" + port(server) + "/any"), new End(ended))
            .join();
    client.sendText("hello", true);
    TcpHosts.await(ended);
  }

  private record End(CompletableFuture<Void> ended) implements WebSocket.Listener {
    @Override
    public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      ended.complete(null);
      return CompletableFuture.completedStage(null);
    }

    @Override
    public void onError(WebSocket socket, Throwable failure) {
      ended.complete(null);
    }
  }
}
