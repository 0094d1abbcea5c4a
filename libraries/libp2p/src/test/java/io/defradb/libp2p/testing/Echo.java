package io.defradb.libp2p.testing;

import static org.awaitility.Awaitility.await;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;

/**
 * Sends back what it receives, no faster than the peer reads, and closes when the other side does.
 */
public record Echo(Stream stream) implements StreamReader {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** Handles a stream. */
  public static void serve(Stream stream) {
    stream.read(new Echo(stream));
  }

  /** Sends bytes to a peer that serves an echo, and returns what it sends back. */
  public static Bytes reply(Host host, PeerId peer, String protocol, Bytes sent) {
    var received = new Received();
    Stream stream = TcpHosts.await(host.open(peer, List.of(protocol)));
    stream.read(received);
    stream.write(sent);
    stream.closeWrite();
    await().atMost(PATIENCE).until(received::hasEnded);
    return received.bytes();
  }

  @Override
  public void data(Bytes bytes) {
    stream.pause();
    stream.write(bytes).thenRun(stream::resume);
  }

  @Override
  public void end() {
    stream.closeWrite();
  }

  @Override
  public void failed(DefraException failure) {}
}
