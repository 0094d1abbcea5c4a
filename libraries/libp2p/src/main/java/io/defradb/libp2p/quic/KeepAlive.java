package io.defradb.libp2p.quic;

import io.defradb.error.DefraException;
import io.defradb.libp2p.multistream.Proposal;
import io.defradb.libp2p.muxer.MuxedStream;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an idle QUIC connection open by sending a libp2p ping whenever nothing was received for a
 * while. Netty's codec cannot send the pings of QUIC itself. Used on the connection's event loop
 * only.
 */
final class KeepAlive {
  private static final Bytes PAYLOAD = Bytes.wrap(new byte[32]);

  private final QuicMuxer muxer;
  private long packetsBefore;
  private @Nullable MuxedStream pings;

  KeepAlive(QuicMuxer muxer) {
    this.muxer = muxer;
  }

  /** Sends a ping if no packet was received since the last call. */
  void update(long packetsReceived) {
    if (packetsReceived == packetsBefore) {
      ping();
    }
    packetsBefore = packetsReceived;
  }

  private void ping() {
    try {
      MuxedStream stream = pings;
      if (stream == null) {
        stream = muxer.open();
        pings = stream;
        stream.read(new Replies(stream));
        stream.write(new Proposal(List.of(Ping.PROTOCOL)).opening(), new CompletableFuture<>());
      }
      stream.write(PAYLOAD, new CompletableFuture<>());
    } catch (DefraException busy) {
      pings = null; // the peer allows no more streams, so the connection is in use
    }
  }

  /** Ignores what the peer sends back. After the end, the next ping opens a new stream. */
  private final class Replies implements MuxedStream.Reader {
    private final MuxedStream stream;

    Replies(MuxedStream stream) {
      this.stream = stream;
    }

    @Override
    public void data(Bytes bytes) {}

    @Override
    public void end() {
      pings = null;
      stream.closeWrite();
    }

    @Override
    public void failed(DefraException failure) {
      pings = null;
    }
  }
}
