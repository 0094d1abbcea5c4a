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
import io.defradb.libp2p.transport.TransferMeter;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Adapts a stream through a libp2p circuit relay to a raw connection to the remote peer, which can
 * be secured and multiplexed like a TCP connection. It sends no more than the relay forwards: the
 * relay would drop the rest, and the responses that are on their way.
 */
final class RelayedPipe implements Pipe, StreamReader {
  private static final Logger LOG = Loggers.get("net");
  private static final int UNSENT_BYTES_HIGH = 256 * 1024;

  /** Limits how long the last bytes are sent. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  /** Time without a response after which a connection at the relay's data limit is closed. */
  private static final Duration DRAIN_PAUSE = Duration.ofSeconds(1);

  /** Maximum time for which such a connection still receives. */
  private static final Duration DRAIN_MAX = Duration.ofMinutes(2);

  /** The relay starts to count the duration slightly before this host. */
  private static final Duration DURATION_SLACK = Duration.ofSeconds(5);

  private final Stream stream;
  private final CircuitLimit limit;
  private final TransferMeter meter;
  private final long openedNanos;
  private final Multiaddr remote;
  private final PipeInput input = new PipeInput();
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private int unsentBytes;
  private long sentBytes;
  private long receivedBytes;
  private boolean isClosed;
  private boolean hasEnded;
  private EventLoop.@Nullable Timer closeTimer;

  /** Creates a pipe that writes to the stream. Pass the stream's data to it as its reader. */
  RelayedPipe(Stream stream, CircuitLimit limit) {
    this.stream = stream;
    this.limit = limit;
    this.meter = new TransferMeter(stream.connection().loop());
    this.openedNanos = stream.connection().loop().nanoTime();
    Connection relay = stream.connection();
    this.remote = RelayedAddress.through(relay.remotePeer(), relay.remoteAddress());
  }

  @Override
  public EventLoop loop() {
    return stream.connection().loop();
  }

  @Override
  public TransferMeter meter() {
    return meter;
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
    return limit.isLimited();
  }

  @Override
  public void read(PipeReader reader) {
    input.read(reader);
  }

  @Override
  public void write(byte[] array, int from, int length) {
    if (isClosed || limit.bytesLeft(sentBytes) == 0) {
      return;
    }
    int count = (int) Math.min(length, limit.bytesLeft(sentBytes));
    written.write(array, from, count);
    sentBytes += count;
    if (limit.bytesLeft(sentBytes) == 0) {
      drain(loop().nanoTime() + DRAIN_MAX.toNanos());
    }
  }

  /** Closes the connection when the peer has responded to the data that was sent. */
  private void drain(long endNanos) {
    loop()
        .schedule(
            DRAIN_PAUSE,
            () -> {
              if (!isClosed
                  && meter.sinceReceived().compareTo(DRAIN_PAUSE) < 0
                  && endNanos - loop().nanoTime() > 0) {
                drain(endNanos);
              } else if (!isClosed) {
                input.end(limit.reached());
                close();
              }
            });
  }

  /** Returns the relay's limit as the reason for the end of the connection, if it was reached. */
  private DefraException limitOr(DefraException other) {
    Duration age = Duration.ofNanos(loop().nanoTime() - openedNanos).plus(DURATION_SLACK);
    boolean isTimeOver = !limit.duration().isZero() && age.compareTo(limit.duration()) >= 0;
    return isTimeOver || limit.bytesLeft(Math.max(sentBytes, receivedBytes)) == 0
        ? limit.reached()
        : other;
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
    return unsentBytes + written.size() < UNSENT_BYTES_HIGH && limit.bytesLeft(sentBytes) > 0;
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
      input.end(limitOr(cause));
    }
  }

  // Events from the stream.

  @Override
  public void data(Bytes bytes) {
    if (isClosed) {
      return;
    }
    receivedBytes += bytes.length();
    meter.received(bytes.length());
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
      input.end(
          limitOr(
              new DefraException(ErrorCode.PEER_CLOSED, "the connection was closed by the peer")));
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
