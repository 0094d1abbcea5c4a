package io.defradb.libp2p.muxer.yamux;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.TransferMeter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how much of the data sent on a yamux session has reached the peer. Buffers of the
 * system and the network can hold minutes of a slow link's traffic, so written bytes prove nothing.
 * A ping follows each frame's worth of data and carries the number of bytes sent; its response is
 * the receipt. Frames are small until receipts show that the link is fast, so that both sides see
 * progress often. Used on the session's event loop only.
 */
final class YamuxReceipts {
  private static final int SMALL_FRAME_BYTES = 4096;

  /** A link counts as fast for a while after this many bytes were confirmed within a second. */
  private static final int FAST_BYTES = 128 << 10;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long FAST_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Distinguishes these pings from keep-alive pings, which are numbered from 0. */
  private static final long MARK = 1L << 31;

  private final EventLoop loop;
  private final TransferMeter meter;
  private long sentBytes;
  private long requestedBytes;
  private long confirmedBytes;
  private long secondBeginNanos;
  private long bytesOfSecond;
  private long fastUntilNanos;

  YamuxReceipts(EventLoop loop, TransferMeter meter) {
    this.loop = loop;
    this.meter = meter;
    this.secondBeginNanos = loop.nanoTime();
    this.fastUntilNanos = secondBeginNanos;
  }

  boolean isFast() {
    return fastUntilNanos - loop.nanoTime() > 0;
  }

  /** Returns the maximum payload of the next data frame. */
  int frameBytes() {
    return isFast() ? YamuxSession.PAYLOAD_BYTES_MAX : SMALL_FRAME_BYTES;
  }

  /** Counts a sent payload, and returns the ping that must follow it, if any. */
  @Nullable YamuxFrame sent(int payloadBytes) {
    sentBytes += payloadBytes;
    if (sentBytes - requestedBytes < frameBytes()) {
      return null;
    }
    requestedBytes = sentBytes;
    return new YamuxFrame(YamuxFrame.FrameType.PING, YamuxFrame.SYN, 0, MARK | (sentBytes % MARK));
  }

  /** Handles the response to any ping. A peer cannot confirm more than was sent. */
  void answered(long number) {
    long bytes = Math.floorMod(number - confirmedBytes, MARK);
    if (number < MARK || bytes > requestedBytes - confirmedBytes) {
      return;
    }
    confirmedBytes += bytes;
    meter.transferred(bytes);
    long now = loop.nanoTime();
    if (now - secondBeginNanos > SECOND_NANOS) {
      secondBeginNanos = now;
      bytesOfSecond = 0;
    }
    bytesOfSecond += bytes;
    if (bytesOfSecond >= FAST_BYTES) {
      fastUntilNanos = now + FAST_NANOS;
    }
  }
}
