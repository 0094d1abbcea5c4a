package io.defradb.libp2p.muxer.yamux;

import java.time.Duration;

/**
 * The stream limits, buffer sizes and ping timeouts of yamux, libp2p's stream multiplexer.
 *
 * @param inboundStreamsMax open streams that the peer opened; further ones are reset
 * @param unansweredStreamsMax own streams that the peer has not acknowledged
 * @param windowBytesMax size up to which the receive window of a stream grows while its reader
 *     keeps up
 * @param bufferedBytesMax bytes of all streams that are unread, or retained by a reader until the
 *     rest of a message arrives
 * @param queuedBytesMax bytes of one stream that wait for the peer's receive window
 * @param pingInterval silence after which the dialer sends a ping; the first one is sent
 *     immediately
 * @param pingLimit time within which a ping must be answered
 * @param hostBytesMax bytes buffered by all sessions of a host; above it, each session has only a
 *     small guaranteed share
 * @param hostStreamsMax open streams that peers opened in all sessions; above it, each session has
 *     only a small guaranteed share
 */
public record YamuxSettings(
    int inboundStreamsMax,
    int unansweredStreamsMax,
    int windowBytesMax,
    int bufferedBytesMax,
    int queuedBytesMax,
    Duration pingInterval,
    Duration pingLimit,
    long hostBytesMax,
    int hostStreamsMax) {
  /** Initial receive window of a stream for each side; fixed by the protocol. */
  public static final int INITIAL_WINDOW_BYTES = 256 * 1024;

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** The windows and buffers are smaller in a small heap. */
  public static final YamuxSettings DEFAULT =
      new YamuxSettings(
          512,
          256,
          Math.clamp(HEAP_BYTES / 64, INITIAL_WINDOW_BYTES, 4 << 20),
          16 << 20,
          4 << 20,
          Duration.ofSeconds(60),
          Duration.ofSeconds(10),
          Math.clamp(HEAP_BYTES / 5, 8 << 20, 96 << 20),
          8192);

  /** Returns these settings with other limits for all sessions together. */
  public YamuxSettings withHostMax(long bytes, int streams) {
    return new YamuxSettings(
        inboundStreamsMax,
        unansweredStreamsMax,
        windowBytesMax,
        bufferedBytesMax,
        queuedBytesMax,
        pingInterval,
        pingLimit,
        bytes,
        streams);
  }
}
