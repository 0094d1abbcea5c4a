package io.defradb.libp2p.quic;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.muxer.BufferedBytes;
import io.defradb.libp2p.muxer.HostResourceLimits;
import io.defradb.libp2p.muxer.MuxedStream;
import io.defradb.libp2p.muxer.Muxer;
import io.defradb.libp2p.transport.EventLoop;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the native streams of a QUIC connection to libp2p's stream multiplexer interface: opens,
 * accepts and counts them. Used on the link's event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // streams report their own end
final class QuicMuxer implements Muxer {
  /** Time between two checks whether the connection is idle, or has much unread data. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  /** Time between two measurements of the connection's progress. */
  private static final Duration METER_INTERVAL = Duration.ofSeconds(2);

  /** Bytes of all streams that are unread, or retained by a reader until a message is complete. */
  private static final int UNREAD_BYTES_MAX = 16 << 20;

  /**
   * Maximum number of stream resets before the connection is closed. Netty's codec keeps about a
   * kilobyte for each of them until the connection ends.
   */
  private static final int RESETS_MAX = 10_000;

  private final QuicLink link;
  private final QuicChannel channel;
  private final HostResourceLimits host;
  private final BufferedBytes buffered;
  private final Muxer.Listener listener;
  private final Set<QuicStream> streams = new LinkedHashSet<>();
  private final KeepAlive keepAlive = new KeepAlive(this);
  private final UnreadEstimate unread;
  private long passedOnBytes;
  private long sentBytes;
  private long receivedBytes;
  private int inboundCount;
  private int resetCount;
  private boolean isStarted;
  private EventLoop.@Nullable Timer timer;
  private @Nullable DefraException end;

  QuicMuxer(QuicLink link, QuicChannel channel, HostResourceLimits host, Muxer.Listener listener) {
    this.link = link;
    this.channel = channel;
    this.host = host;
    this.buffered = new BufferedBytes(host, UNREAD_BYTES_MAX);
    this.listener = listener;
    this.unread = new UnreadEstimate(buffered);
  }

  @Override
  public void start() {
    isStarted = true;
    if (end != null) {
      listener.closed(end);
    } else {
      channel.config().setAutoRead(true);
      scheduleCheck();
      measure();
    }
  }

  /** Updates the meter. Congestion control sends no more than the peer acknowledges. */
  private void measure() {
    QuicConnectionStats stats = end == null ? channel.collectStats().getNow() : null;
    if (stats != null) {
      long sent = stats.sentBytes() - sentBytes;
      long received = stats.recvBytes() - receivedBytes;
      link.meter().transferred(sent + received);
      link.meter().count(sent, received);
      sentBytes += sent;
      receivedBytes += received;
      link.loop().scheduleRecurring("Measuring a QUIC connection", METER_INTERVAL, this::measure);
    }
  }

  private void scheduleCheck() {
    timer =
        link.loop().scheduleRecurring("Checking a QUIC connection", CHECK_INTERVAL, this::check);
  }

  private void check() {
    QuicConnectionStats stats = channel.collectStats().getNow(); // at once on the event loop
    if (stats != null) {
      keepAlive.update(stats.recv());
      OptionalLong begin =
          streams.stream().filter(QuicStream::isWaiting).mapToLong(QuicStream::beginOfWait).min();
      if (!unread.update(stats.recvBytes(), passedOnBytes, begin)) {
        link.end(new DefraException(ErrorCode.BUSY, "too many unread bytes on the connection"));
        return;
      }
    }
    scheduleCheck();
  }

  /** Returns the {@link UnreadEstimate#rest} of the connection. */
  long rest() {
    return unread.rest();
  }

  /** Counts bytes that a stream has taken from the connection. */
  void countPassedOn(int bytes) {
    passedOnBytes += bytes;
  }

  @Override
  public MuxedStream open() {
    if (end != null) {
      throw new DefraException(ErrorCode.PEER_CLOSED, "the connection is closing");
    }
    if (channel.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) <= 0) {
      throw new DefraException(ErrorCode.BUSY, "the peer allows no more streams");
    }
    var stream = new QuicStream(this, link.loop(), buffered, true);
    Future<QuicStreamChannel> created =
        channel.createStream(QuicStreamType.BIDIRECTIONAL, stream); // at once on the event loop
    if (created.cause() != null) {
      throw new DefraException(ErrorCode.BUSY, "cannot open a stream", created.cause());
    }
    streams.add(stream);
    return stream;
  }

  /** Passes a stream that the peer opened to the listener, or resets it above the limits. */
  void accept(QuicStreamChannel opened) {
    var stream = new QuicStream(this, link.loop(), buffered, false);
    opened.pipeline().addLast(stream);
    channel.eventLoop().register(opened);
    if (inboundCount >= QuicCodecs.INBOUND_STREAMS_MAX || !host.addStream(inboundCount)) {
      stream.reset();
      return;
    }
    inboundCount++;
    streams.add(stream);
    listener.opened(stream);
  }

  /** Forgets a stream that has ended. */
  void remove(QuicStream stream, boolean isInbound) {
    if (streams.remove(stream) && isInbound) {
      inboundCount--;
      host.removeStream();
    }
  }

  /** Counts a stream that ended by a reset of either side. */
  void countReset() {
    resetCount++;
    if (resetCount == RESETS_MAX) {
      link.loop()
          .execute(() -> link.end(new DefraException(ErrorCode.BUSY, "too many reset streams")));
    }
  }

  @Override
  public int streamCount() {
    return streams.size();
  }

  @Override
  public void close() {
    link.close();
  }

  /** Ends all streams, because the connection has ended. Call it once. */
  void end(DefraException cause) {
    end = cause;
    if (timer != null) {
      timer.cancel();
    }
    for (QuicStream stream : new ArrayList<>(streams)) {
      stream.connectionEnded(cause);
    }
    buffered.close();
    if (isStarted) {
      listener.closed(cause);
    }
  }
}
