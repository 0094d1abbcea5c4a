package io.defradb.libp2p.quic;

import io.defradb.libp2p.muxer.BufferedBytes;
import java.util.OptionalLong;

/**
 * Estimates how many received bytes Netty's QUIC codec buffers for a connection's paused streams,
 * and counts them against the libp2p host's memory limit. The codec does not report this number, so
 * the estimate is what was received and not passed on since the first of the waiting streams had
 * nothing left to read. Used on the connection's event loop only.
 */
final class UnreadEstimate {
  /** Largest window of a connection, to which the codec raises the initial one. */
  private static final int WINDOW_BYTES_MAX = 24 << 20;

  /** Received bytes for each byte of headers and acknowledgements, which readers never get. */
  private static final int BYTES_PER_OVERHEAD = 16;

  private final BufferedBytes buffered;
  private long rest;

  UnreadEstimate(BufferedBytes buffered) {
    this.buffered = buffered;
  }

  /**
   * Returns the bytes that were received and not passed on until the last update. Most of them are
   * overhead, so only the difference between two values has a meaning.
   */
  long rest() {
    return rest;
  }

  /**
   * Updates the estimate. Returns false if it exceeds a limit.
   *
   * @param received bytes of all packets since the connection was opened
   * @param passedOn bytes that streams took since then
   * @param begin the {@link #rest} when the first of the waiting streams began to wait; empty = no
   *     stream waits
   */
  boolean update(long received, long passedOn, OptionalLong begin) {
    rest = received - received / BYTES_PER_OVERHEAD - passedOn;
    long unread = rest - begin.orElse(rest);
    return buffered.setExternal(Math.clamp(unread, 0, WINDOW_BYTES_MAX));
  }
}
