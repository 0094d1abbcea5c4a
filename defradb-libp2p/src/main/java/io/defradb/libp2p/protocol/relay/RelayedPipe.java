package io.defradb.libp2p.protocol.relay;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.PipeInput;
import io.defradb.libp2p.transport.PipeReader;
import io.defradb.multiformats.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts a stream through a libp2p circuit relay to a raw connection to the remote peer, which can
 * be secured and multiplexed like a TCP connection.
 */
final class RelayedPipe implements Pipe, StreamReader {
  private static final Logger LOG = LoggerFactory.getLogger("net");
  private static final int UNSENT_BYTES_HIGH = 256 * 1024;

  /** Limits how long the last bytes are sent. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final Stream stream;
  private final boolean isLimited;
  private final Multiaddr remote;
  private final PipeInput input = new PipeInput();
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private int unsentBytes;
  private boolean isClosed;
  private boolean hasEnded;
  private EventLoop.@Nullable Timer closeTimer;

  /** Creates a pipe that writes to the stream. Pass the stream's data to it as its reader. */
  RelayedPipe(Stream stream, CircuitLimit limit) {
    this.stream = stream;
    this.isLimited = limit.isLimited();
    Connection relay = stream.connection();
    this.remote = RelayedAddress.through(relay.remotePeer(), relay.remoteAddress());
  }

  @Override
  public EventLoop loop() {
    return stream.connection().loop();
  }

  @Override
  public Multiaddr localAddress() {
    return stream.connection().localAddress();
  }

  /** Returns {@code <address of the relay>/p2p/<relay>/p2p-circuit}. */
  @Override
  public Multiaddr remoteAddress() {
    return remote;
  }

  @Override
  public boolean isLimited() {
    return isLimited;
  }

  @Override
  public void read(PipeReader reader) {
    input.read(reader);
  }

  @Override
  public void write(byte[] array, int from, int length) {
    if (!isClosed) {
      written.write(array, from, length);
    }
  }

  @Override
  public void flush() {
    if (isClosed || written.size() == 0) {
      return;
    }
    Bytes bytes = Bytes.wrap(written.toByteArray());
    written.reset();
    unsentBytes += bytes.length();
    stream
        .write(bytes)
        .whenComplete((taken, failure) -> loop().run(() -> sent(bytes.length(), failure)));
  }

  private void sent(int count, @Nullable Throwable failure) {
    boolean wasUnwritable = !isWritable();
    unsentBytes -= count;
    if (failure != null) {
      fail(new DefraException(ErrorCode.PEER_CLOSED, "the relayed connection failed", failure));
    } else if (wasUnwritable && isWritable() && !isClosed) {
      input.writable();
    }
  }

  @Override
  public boolean isWritable() {
    return unsentBytes + written.size() < UNSENT_BYTES_HIGH;
  }

  @Override
  public void close() {
    if (!isClosed) {
      flush();
      isClosed = true;
      input.close();
      stream.closeWrite();
      if (!hasEnded) {
        closeTimer = loop().schedule(CLOSE_TIMEOUT, stream::reset);
      }
    }
  }

  private void fail(DefraException cause) {
    stream.reset();
    if (!isClosed) {
      isClosed = true;
      input.end(cause);
    }
  }

  // Events from the stream.

  @Override
  public void data(Bytes bytes) {
    if (isClosed) {
      return;
    }
    try {
      input.offer(ByteBuffer.wrap(bytes.unsafeArray()));
    } catch (DefraException fault) {
      fail(fault);
    } catch (RuntimeException fault) {
      LOG.atError()
          .addKeyValue("Address", remoteAddress())
          .setCause(fault)
          .log("Reading from a relayed connection failed");
      fail(new DefraException(ErrorCode.INTERNAL, "the connection failed", fault));
    }
  }

  @Override
  public void end() {
    hasEnded = true;
    if (closeTimer != null) {
      closeTimer.cancel();
    }
    if (!isClosed) {
      isClosed = true;
      stream.closeWrite();
      input.end(new DefraException(ErrorCode.PEER_CLOSED, "the connection was closed by the peer"));
    }
  }

  @Override
  public void failed(DefraException failure) {
    hasEnded = true;
    if (closeTimer != null) {
      closeTimer.cancel();
    }
    fail(new DefraException(ErrorCode.PEER_CLOSED, "the relay ended the connection", failure));
  }
}
