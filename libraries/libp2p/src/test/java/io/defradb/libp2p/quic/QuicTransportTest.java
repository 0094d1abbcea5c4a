package io.defradb.libp2p.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.TcpHost;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.muxer.MuxedStream;
import io.defradb.libp2p.muxer.Muxer;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.security.tls.TlsCredentials;
import io.defradb.libp2p.security.tls.TlsSecurity;
import io.defradb.libp2p.testing.Echo;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.testing.Received;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.libp2p.transport.NameLookup;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.defradb.multiformats.Bytes;
import io.defradb.testing.FreePorts;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class QuicTransportTest {
  private static final String ECHO = "/test/echo/1.0.0";
  private static final String SINK = "/test/sink/1.0.0";
  private static final String LOOPBACK = "/ip4/127.0.0.1/udp/0/quic-v1";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final TcpHosts hosts = new TcpHosts();
  private final Yamux limits = new Yamux(YamuxSettings.DEFAULT);
  private final NetworkHost server = hosts.host("server", limits);
  private final NetworkHost client = hosts.host("client");

  /** The streams that the client opened to the server's sink, which does not read them. */
  private final Queue<Stream> unread = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    hosts.close();
  }

  private Connection connect(String address) {
    server.handle(List.of(ECHO), Echo::serve);
    server.handle(List.of(SINK), unread::add);
    server.bind(List.of(Multiaddr.parse(address)));
    return TcpHosts.await(client.connect(TcpHosts.addresses(server)));
  }

  /**
   * Opens a stream to the peer's sink that carries no data. A stream in a protocol that the peer
   * has reported is opened lazily, so the peer learns of it only when it is read or written.
   */
  private static Stream openSilentSink(Connection connection) {
    await().atMost(PATIENCE).until(() -> connection.protocols().contains(SINK));
    Stream stream = TcpHosts.await(connection.open(List.of(SINK)));
    stream.read(new Received());
    return stream;
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(5).nextBytes(bytes);
    return bytes;
  }

  private static void assertFails(Throwable failure, ErrorCode code) {
    assertThat(failure).hasRootCauseInstanceOf(DefraException.class);
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    assertThat(((DefraException) root).code()).isEqualTo(code);
  }

  @ParameterizedTest
  @ValueSource(strings = {LOOPBACK, "/ip6/::1/udp/0/quic-v1", "/ip4/0.0.0.0/udp/0/quic-v1"})
  void givenTwoHosts_whenOneDials_thenIdentifyPingAndMegabytesOfEchoWork(String address) {
    Connection connection = connect(address);
    assertThat(connection.remoteAddress()).isEqualTo(server.addresses().get(0));
    await().until(() -> connection.protocols().contains(Identify.PUSH_PROTOCOL));
    byte[] much = random(3 << 20);
    assertThat(Echo.reply(client, server.id(), ECHO, Bytes.wrap(much))).isEqualTo(Bytes.wrap(much));
    assertThat(TcpHosts.await(new Ping(server, new Random(1)).ping(client.id()))).isPositive();
  }

  @Test
  void givenTwoListeningHosts_whenEachDialsFromItsListenPort_thenBothConnectionsShareThePorts() {
    for (NetworkHost host : List.of(server, client)) {
      host.handle(List.of(ECHO), Echo::serve);
      host.bind(List.of(Multiaddr.parse(LOOPBACK)));
    }
    Connection one = TcpHosts.await(client.connectDirectly(TcpHosts.addresses(server), false));
    Connection other = TcpHosts.await(server.connectDirectly(TcpHosts.addresses(client), false));
    for (NetworkHost host : List.of(server, client)) {
      await().atMost(PATIENCE).until(() -> host.connections().size() == 2);
    }
    assertThat(client.connections())
        .allMatch(open -> open.remoteAddress().equals(server.listenAddresses().get(0)));
    assertThat(server.connections())
        .allMatch(open -> open.remoteAddress().equals(client.listenAddresses().get(0)));
    one.close();
    await().atMost(PATIENCE).until(() -> server.connections().size() == 1);
    byte[] much = random(3 << 20);
    assertThat(Echo.reply(client, server.id(), ECHO, Bytes.wrap(much))).isEqualTo(Bytes.wrap(much));
    assertThat(Echo.reply(server, client.id(), ECHO, Bytes.wrap(much))).isEqualTo(Bytes.wrap(much));
    assertThat(other.isOpen()).isTrue();
  }

  @Test
  void givenAPeerThatIsLetIn_whenItDials_thenItsConnectionIsTheResult() {
    for (NetworkHost host : List.of(server, client)) {
      host.bind(List.of(Multiaddr.parse(LOOPBACK)));
    }
    CompletionStage<Connection> letIn = server.connectDirectly(TcpHosts.addresses(client), true);
    TcpHosts.await(client.connectDirectly(TcpHosts.addresses(server), false));
    Connection inbound = TcpHosts.await(letIn);
    assertThat(inbound.remotePeer()).isEqualTo(client.id());
    assertThat(inbound.isOutbound()).isFalse();
    assertThat(server.connections()).containsExactly(inbound);
  }

  @Test
  void givenAHostName_whenDialled_thenTheServerIsReached() {
    server.bind(List.of(Multiaddr.parse(LOOPBACK)));
    String port = server.addresses().get(0).parts().get(1).valueText();
    Multiaddr named = Multiaddr.parse("/dns4/localhost/udp/" + port + "/quic-v1");
    assertThat(TcpHosts.await(client.connect(named)).remotePeer()).isEqualTo(server.id());
  }

  @Test
  void givenAnotherPeerAtTheAddress_whenDialled_thenTheConnectionIsRefused() {
    server.bind(List.of(Multiaddr.parse(LOOPBACK)));
    var wrong = new PeerAddresses(hosts.host("other").id(), server.addresses());
    assertThatThrownBy(() -> TcpHosts.await(client.connect(wrong)))
        .hasMessageContaining("peer id mismatch");
    await().atMost(PATIENCE).until(() -> server.connections().isEmpty());
  }

  @Test
  void givenAClientWithAnInvalidCertificate_whenItDials_thenTheServerClosesTheConnection()
      throws Exception {
    server.bind(List.of(Multiaddr.parse(LOOPBACK)));
    PrivateKey key = MemoryHosts.key("future");
    var random = new SecureRandom();
    InstantSource farAhead = InstantSource.offset(InstantSource.system(), Duration.ofDays(40_000));
    TlsCredentials future = new TlsSecurity(key, random, farAhead).credentials();
    TlsCredentials today = new TlsSecurity(key, random, InstantSource.system()).credentials();
    try (var loops = new TcpLoops(1, Thread::new)) {
      var sockets =
          new QuicSockets(
              loops,
              PeerId.of(key.publicKey()),
              new TlsCredentials(future.keys(), today.trust()),
              limits.limits(),
              random);
      Multiaddr address = server.addresses().get(0);
      List<InetAddress> ip = List.of(NameLookup.ip(address));
      var closed = new CompletableFuture<DefraException>();
      sockets
          .dial(ip, NameLookup.port(address), null, PATIENCE)
          .thenAccept(secured -> secured.muxer().apply(new End(closed)).start())
          .exceptionally(failure -> {
            closed.complete((DefraException) failure.getCause());
            return null;
          });
      assertThat(closed.get(10, TimeUnit.SECONDS).getMessage())
          .startsWith("the peer rejected the TLS handshake");
    }
    assertThat(server.connections()).isEmpty();
  }

  private Connection dialWithClockOffset(Duration offset) {
    server.bind(List.of(Multiaddr.parse(LOOPBACK)));
    InstantSource clock = InstantSource.offset(InstantSource.system(), offset);
    try (var other =
        new TcpHost(MemoryHosts.key("other"), new SecureRandom(), clock, 1, name -> Thread::new)) {
      Connection connection = TcpHosts.await(other.host().connect(TcpHosts.addresses(server)));
      await().atMost(PATIENCE).until(() -> server.isConnected(other.host().id()));
      return connection;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-20_000, 1, 20_000})
  void givenAClockThatIsWrongByDays_whenItDials_thenItConnects(int days) {
    assertThat(dialWithClockOffset(Duration.ofDays(days)).remotePeer()).isEqualTo(server.id());
  }

  @Test
  void givenACertificateThatIsNotValidNow_whenDialled_thenTheErrorNamesTheClocks() {
    assertThatThrownBy(() -> dialWithClockOffset(Duration.ofDays(40_000)))
        .hasMessageContaining("check the clocks");
  }

  @Test
  void givenAnOldGlibc_whenTheLibraryFailsToLoad_thenTheErrorNamesVersionAndRemedy() {
    var failure = new UnsatisfiedLinkError("failed to load the required native library");
    failure.addSuppressed(
        new UnsatisfiedLinkError("/lib64/libc.so.6: version `GLIBC_2.32' not found"));
    assertThat(QuicCodecs.unavailable(failure))
        .hasMessageContainingAll("needs glibc 2.32", "use TCP");
  }

  private record End(CompletableFuture<DefraException> cause) implements Muxer.Listener {
    @Override
    public void opened(MuxedStream stream) {
      stream.reset();
    }

    @Override
    public void closed(DefraException end) {
      cause.complete(end);
    }
  }

  @Test
  void givenAHost_whenItDialsItself_thenItIsRefused() {
    server.bind(List.of(Multiaddr.parse(LOOPBACK)));
    assertThatThrownBy(() -> TcpHosts.await(server.connect(server.addresses().get(0))))
        .hasMessageContaining("the peer is this host itself");
  }

  @Test
  void givenNobodyAtTheQuicAddress_whenThePeerIsDialled_thenItIsReachedByTcp() throws Exception {
    TcpHosts.listening(server);
    List<Multiaddr> addresses = new ArrayList<>();
    addresses.add(Multiaddr.parse("/ip4/127.0.0.1/udp/" + FreePorts.next() + "/quic-v1"));
    assertThatThrownBy(() -> TcpHosts.await(client.connect(addresses.get(0))))
        .satisfies(failure -> assertFails(failure, ErrorCode.PEER_UNREACHABLE));
    addresses.addAll(server.addresses());
    Connection connection =
        TcpHosts.await(client.connect(new PeerAddresses(server.id(), addresses)));
    assertThat(connection.remoteAddress()).isEqualTo(server.addresses().get(0));
  }

  @Test
  void givenAServerThatDoesNotRespond_whenDialled_thenTheErrorSaysSo() throws Exception {
    PrivateKey key = MemoryHosts.key("client");
    var random = new SecureRandom();
    TlsCredentials credentials = new TlsSecurity(key, random, InstantSource.system()).credentials();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (var silent = new DatagramSocket(0, loopback);
        var loops = new TcpLoops(1, Thread::new)) {
      var sockets =
          new QuicSockets(loops, PeerId.of(key.publicKey()), credentials, limits.limits(), random);
      Duration limit = Duration.ofMillis(100);
      assertThatThrownBy(() ->
              TcpHosts.await(sockets.dial(List.of(loopback), silent.getLocalPort(), null, limit)))
          .hasMessageContaining("no response");
    }
  }

  @Test
  void givenAPortInUse_whenListening_thenItFails() {
    server.bind(List.of(Multiaddr.parse(LOOPBACK)));
    assertThatThrownBy(() -> client.bind(server.addresses()))
        .isInstanceOfSatisfying(
            DefraException.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.ADDRESS_IN_USE));
  }

  @Test
  void givenAStream_whenOneSideResetsIt_thenTheOtherSideSeesThat() {
    Connection connection = connect(LOOPBACK);
    Stream stream = TcpHosts.await(connection.open(List.of(SINK)));
    stream.write(Bytes.utf8("begin"));
    await().atMost(PATIENCE).until(() -> unread.size() == 1);
    var received = new Received();
    unread.element().read(received);
    await().atMost(PATIENCE).until(() -> received.count() == 5);
    stream.reset();
    await().atMost(PATIENCE).until(() -> received.failure() != null);
    assertThat(received.failure().code()).isEqualTo(ErrorCode.STREAM_RESET);
    assertThat(connection.isOpen()).isTrue();
  }

  @Test
  void givenAClosedWriteDirection_whenThePeerStillSends_thenItsDataArrives() {
    Connection connection = connect(LOOPBACK);
    Stream stream = TcpHosts.await(connection.open(List.of(SINK)));
    var received = new Received();
    stream.read(received);
    stream.closeWrite();
    await().atMost(PATIENCE).until(() -> unread.size() == 1);
    Stream other = unread.element();
    var end = new Received();
    other.read(end);
    await().atMost(PATIENCE).until(end::hasEnded);
    other.write(Bytes.utf8("late"));
    other.closeWrite();
    await().atMost(PATIENCE).until(received::hasEnded);
    assertThat(received.bytes()).isEqualTo(Bytes.utf8("late"));
  }

  @Test
  void givenAPeerThatDoesNotRead_whenMuchIsWritten_thenTheWriterWaitsUntilItReads() {
    Connection connection = connect(LOOPBACK);
    Stream stream = TcpHosts.await(connection.open(List.of(SINK)));
    byte[] much = random(6 << 20);
    CompletableFuture<Void> taken = stream.write(Bytes.wrap(much)).toCompletableFuture();
    stream.closeWrite();
    await().atMost(PATIENCE).until(() -> unread.size() == 1);
    // Another stream of the connection still works, so the first one had its time.
    Bytes small = Bytes.utf8("hello");
    assertThat(Echo.reply(client, server.id(), ECHO, small)).isEqualTo(small);
    assertThat(taken).isNotDone();

    var received = new Received();
    unread.element().read(received);
    await().atMost(PATIENCE).until(received::hasEnded);
    assertThat(received.bytes()).isEqualTo(Bytes.wrap(much));
    assertThat(taken).isCompleted();
    await().atMost(PATIENCE).until(() -> limits.keptBytes() == 0);
  }

  @Test
  void givenWaitingWrites_whenTheirStreamOrConnectionIsClosed_thenTheyFailWithThatCause() {
    Connection connection = connect(LOOPBACK);
    Stream one = TcpHosts.await(connection.open(List.of(SINK)));
    Stream other = TcpHosts.await(connection.open(List.of(SINK)));
    Bytes much = Bytes.wrap(random(6 << 20)); // more than the peer's window
    CompletionStage<Void> ofOne = one.write(much);
    CompletionStage<Void> ofOther = other.write(much);
    await().atMost(PATIENCE).until(() -> unread.size() == 2);
    one.reset();
    assertThatThrownBy(() -> TcpHosts.await(ofOne)).hasMessageContaining("the stream was reset");
    connection.close();
    assertThatThrownBy(() -> TcpHosts.await(ofOther))
        .hasMessageContaining("the connection is closed");
  }

  @Test
  void givenAllStreamsThatThePeerAllows_whenAnotherIsOpened_thenItIsBusyUntilOneEnds() {
    Connection connection = connect(LOOPBACK);
    await().until(() -> connection.protocols().contains(SINK));
    List<Stream> open = new ArrayList<>();
    assertThatThrownBy(
            () -> {
              while (open.size() <= QuicCodecs.INBOUND_STREAMS_MAX) {
                Stream stream = TcpHosts.await(connection.open(List.of(SINK)));
                open.add(stream);
                stream.write(Bytes.utf8("x"));
              }
            })
        .satisfies(failure -> assertFails(failure, ErrorCode.BUSY));
    await().atMost(PATIENCE).until(() -> unread.size() == open.size());
    open.forEach(Stream::reset);
    unread.forEach(Stream::reset);
    await().atMost(PATIENCE).until(() -> limits.inboundStreams() == 0);
    Bytes small = Bytes.utf8("hello");
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> Echo.reply(client, server.id(), ECHO, small).equals(small));
  }

  @Test
  void givenAStreamThatNobodyReads_whenThePeerResetsIt_thenItIsReleased() {
    Stream stream = openSilentSink(connect(LOOPBACK));
    await().atMost(PATIENCE).until(() -> unread.size() == 1);
    stream.reset();
    await().atMost(PATIENCE).until(() -> limits.inboundStreams() == 0);
  }

  /** Sends each byte back that it receives, a limited number of times. */
  private static final class Rally implements StreamReader {
    private final Stream stream;
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private int left = 5000;

    Rally(Stream stream) {
      this.stream = stream;
    }

    @Override
    public void data(Bytes bytes) {
      if (--left > 0) {
        stream.write(bytes);
      } else {
        end.complete(null);
      }
    }

    @Override
    public void end() {}

    @Override
    public void failed(DefraException failure) {
      end.completeExceptionally(failure);
    }
  }

  @Test
  @Tag("long")
  void givenMuchUnreadData_whenItExceedsTheLimitOfTheHost_thenOnlyThatConnectionIsClosed() {
    // Many small packets, and a stream that nobody reads, but without data.
    var least = new Yamux(YamuxSettings.DEFAULT.withHostMax(1, 100));
    NetworkHost busy = hosts.host("busy", least);
    busy.handle(List.of(SINK), stream -> {});
    busy.handle(List.of(ECHO), Echo::serve);
    busy.bind(List.of(Multiaddr.parse(LOOPBACK)));
    Connection used = TcpHosts.await(client.connect(TcpHosts.addresses(busy)));
    openSilentSink(used);
    Stream echo = TcpHosts.await(used.open(List.of(ECHO)));
    var rally = new Rally(echo);
    echo.read(rally);
    echo.write(Bytes.utf8("x"));
    TcpHosts.await(rally.end);

    var small = new Yamux(YamuxSettings.DEFAULT.withHostMax(1 << 20, 100));
    NetworkHost host = hosts.host("small", small);
    host.handle(List.of(SINK), unread::add);
    host.bind(List.of(Multiaddr.parse(LOOPBACK)));
    Connection connection = TcpHosts.await(client.connect(TcpHosts.addresses(host)));
    for (int i = 0; i < 3; i++) {
      TcpHosts.await(connection.open(List.of(SINK))).write(Bytes.wrap(random(1 << 20)));
    }
    await().atMost(PATIENCE).until(() -> !connection.isOpen());
    assertThat(unread).hasSize(3);
    await().atMost(PATIENCE).until(() -> small.keptBytes() == 0);
    assertThat(used.isOpen()).isTrue();
  }

  @Test
  void givenAClosedHost_whenItsPeersLook_thenTheConnectionIsGone() {
    Connection connection = connect(LOOPBACK);
    server.close();
    await().atMost(PATIENCE).until(() -> client.connections().isEmpty());
    assertThat(connection.isOpen()).isFalse();
  }
}
