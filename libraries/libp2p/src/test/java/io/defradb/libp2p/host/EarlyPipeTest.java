package io.defradb.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.plain.PlainSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.PipeReader;
import io.defradb.libp2p.transport.Transport;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class EarlyPipeTest {
  private static final Multiaddr PLACE = Multiaddr.parse("/ip4/127.0.0.1/tcp/1");

  @Test
  void givenAPipeThatIsThereAtOnce_whenTheHandshakeBegins_thenItRunsOnThePipesLoop() {
    try (var loops = new TcpLoops(2, Thread::new)) {
      var pipe = new SilentPipe(loops.next());
      PeerId id = PeerId.of(MemoryHosts.key("one").publicKey());
      var host =
          new NetworkHost(
              id,
              loops.next(),
              List.of(new ReadyTransport(pipe)),
              List.of(new PlainSecurity(id)),
              new Yamux(YamuxSettings.DEFAULT),
              HostSettings.DEFAULT);
      host.connect(PLACE);
      assertThat(TcpHosts.await(pipe.isWrittenInside)).isTrue();
      host.close();
    }
  }

  private record ReadyTransport(Pipe pipe) implements Transport {
    @Override
    public boolean serves(Multiaddr address) {
      return true;
    }

    @Override
    public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
      return CompletableFuture.completedStage(pipe);
    }

    @Override
    public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
      throw new UnsupportedOperationException();
    }
  }

  /** A pipe without incoming data. It reports whether the first write came from its event loop. */
  private static final class SilentPipe implements Pipe {
    private final EventLoop loop;
    private final CompletableFuture<Boolean> isWrittenInside = new CompletableFuture<>();

    SilentPipe(EventLoop loop) {
      this.loop = loop;
    }

    @Override
    public EventLoop loop() {
      return loop;
    }

    @Override
    public Multiaddr localAddress() {
      return PLACE;
    }

    @Override
    public Multiaddr remoteAddress() {
      return PLACE;
    }

    @Override
    public void read(PipeReader reader) {}

    @Override
    public void write(byte[] array, int from, int length) {
      isWrittenInside.complete(loop.isInside());
    }

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public void close() {}
  }
}
