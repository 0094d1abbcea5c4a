package io.defradb.libp2p.muxer;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total number of streams and buffered bytes across all connections of a libp2p host.
 * Buffered bytes are unread, incomplete or unsent. When a limit is reached, only connections below
 * their guaranteed share can use more, so greedy peers do not affect the others. Thread-safe.
 */
public final class HostResourceLimits {
  /** Guaranteed share of a connection. */
  static final int FAIR_BYTES = 64 << 10;

  static final int FAIR_STREAMS = 16;

  private final long bytesMax;
  private final int streamsMax;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger streams = new AtomicInteger();

  /**
   * Creates limits of which nothing is used.
   *
   * @param bytesMax buffered bytes above which connections have only their guaranteed share
   * @param streamsMax open streams that peers opened, with the same effect
   */
  public HostResourceLimits(long bytesMax, int streamsMax) {
    this.bytesMax = bytesMax;
    this.streamsMax = streamsMax;
  }

  /**
   * Counts {@code more} bytes. Returns whether they are within the limits for a connection that
   * buffers {@code own} bytes including them.
   */
  boolean add(int more, long own) {
    return bytes.addAndGet(more) <= bytesMax || own <= FAIR_BYTES;
  }

  void remove(long fewer) {
    bytes.addAndGet(-fewer);
  }

  /**
   * Returns whether a connection with {@code own} inbound streams may have another one, and counts
   * it if so.
   */
  public boolean addStream(int own) {
    if (streams.incrementAndGet() <= streamsMax || own < FAIR_STREAMS) {
      return true;
    }
    streams.decrementAndGet();
    return false;
  }

  public void removeStream() {
    streams.decrementAndGet();
  }

  /** Returns the buffered bytes of all connections. */
  public long bytes() {
    return bytes.get();
  }

  /** Returns the number of open streams that peers opened. */
  public int streams() {
    return streams.get();
  }
}
