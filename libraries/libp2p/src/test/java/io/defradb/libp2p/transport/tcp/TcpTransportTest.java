package io.defradb.libp2p.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.PipeReader;
import io.defradb.libp2p.transport.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TcpTransportTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final TcpLoops loops = new TcpLoops(2, Thread::new);
  private final TcpSockets sockets = new TcpSockets(loops, Runnable::run);
  private final TcpTransport transport = new TcpTransport(sockets);

  @AfterEach
  void close() {
    loops.close();
  }

  /** The connecting thread may be delayed between connection and pipe, so this is repeated. */
  @Test
  void givenAPeerThatSpeaksFirst_whenDialled_thenItsFirstByteIsReceived() throws Exception {
    try (var peer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Multiaddr address = Multiaddr.parse("/ip4/127.0.0.1/tcp/" + peer.getLocalPort());
      new Thread(() -> greetAll(peer)).start();
      for (int i = 0; i < 2_000; i++) {
        Pipe pipe = TcpHosts.await(transport.dial(address, LIMIT));
        var first = new FirstByte();
        pipe.loop().execute(() -> pipe.read(first));
        assertThat(TcpHosts.await(first.received)).isEqualTo((byte) 7);
        pipe.loop().execute(pipe::close);
      }
    }
  }

  @Test
  void givenALoopThatIsBusy_whenTheLoopsClose_thenItsSocketsAreClosed() throws Exception {
    try (var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Multiaddr address = Multiaddr.parse("/ip4/127.0.0.1/tcp/" + server.getLocalPort());
      Pipe pipe = TcpHosts.await(transport.dial(address, LIMIT));
      try (Socket peer = server.accept()) {
        var busy = new CompletableFuture<Void>();
        pipe.loop()
            .execute(() -> {
              busy.complete(null);
              await().atMost(PATIENCE).until(loops.executors()::isShuttingDown);
            });
        TcpHosts.await(busy);

        loops.close();

        peer.setSoTimeout((int) LIMIT.toMillis());
        assertThat(peer.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  /** Sends 7 on each connection, and waits for its end. */
  private static void greetAll(ServerSocket peer) {
    try {
      while (true) {
        try (Socket dialer = peer.accept()) {
          dialer.getOutputStream().write(7);
          dialer.getInputStream().read();
        }
      }
    } catch (IOException closed) {
      // the test is over
    }
  }

  @Test
  void givenAPeerThatDoesNotRead_whenThePipeIsClosed_thenTheConnectionEndsAnyway()
      throws Exception {
    var accepted = new CompletableFuture<Pipe>();
    try (Transport.Listener listener =
            transport.listen(Multiaddr.parse("/ip4/127.0.0.1/tcp/0"), accepted::complete);
        var peer = new Socket()) {
      peer.setReceiveBufferSize(4096);
      int port = Integer.parseInt(listener.address().last().valueText());
      peer.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      Pipe pipe = TcpHosts.await(accepted);
      byte[] much = new byte[16 << 20];
      pipe.loop()
          .execute(() -> {
            pipe.write(much, 0, much.length);
            pipe.close();
          });
      await().atMost(PATIENCE).until(() -> isRejected(peer));
    }
  }

  @Test
  void givenANameWithSeveralAddresses_whenNobodyAnswersAtTheFirst_thenTheNextIsDialled()
      throws Exception {
    InetAddress here = InetAddress.getByName("127.0.0.1");
    try (var peer = new ServerSocket(0, 50, here)) {
      List<InetAddress> addresses = List.of(InetAddress.getByName("127.0.0.2"), here);
      Pipe pipe =
          TcpHosts.await(sockets.connect(addresses, peer.getLocalPort(), LIMIT, SocketLayer.NONE));
      assertThat(pipe.remoteAddress().parts().get(0).valueText()).isEqualTo("127.0.0.1");
      pipe.loop().execute(pipe::close);
    }
  }

  /** Returns whether the other side has closed the connection. */
  private static boolean isRejected(Socket peer) {
    try {
      peer.getOutputStream().write(1);
      return false;
    } catch (IOException gone) {
      return true;
    }
  }

  private static final class FirstByte implements PipeReader {
    private final CompletableFuture<Byte> received = new CompletableFuture<>();

    @Override
    public void data(ByteBuffer bytes) {
      received.complete(bytes.get());
    }

    @Override
    public void closed(DefraException cause) {
      received.completeExceptionally(cause);
    }
  }
}
