package io.defradb.libp2p.transport;

import io.defradb.api.PublicApi;
import java.time.Duration;

/**
 * Measures whether data moves on a libp2p connection, so that timeouts can tell a slow link from a
 * dead one. Received bytes count before they are decrypted, and sent bytes once they have reached
 * the peer. Updated on the connection's event loop only; readable from any thread.
 */
@PublicApi
public final class TransferMeter {
  /** Bytes that count as progress. Keep-alive pings and a trickle of single bytes do not. */
  private static final int PROGRESS_BYTES = 2048;

  private final EventLoop loop;
  private Traffic traffic = new Traffic();
  private long bytesSinceProgress;
  private volatile long progressNanos;
  private volatile long receivedNanos;

  public TransferMeter(EventLoop loop) {
    this.loop = loop;
    this.progressNanos = loop.nanoTime();
    this.receivedNanos = progressNanos;
  }

  /** Counts bytes from the peer, also if they are only a part of an encrypted record. */
  public void received(int bytes) {
    receivedNanos = loop.nanoTime();

    traffic.add(0, bytes);
    transferred(bytes);
  }

  /** Adds bytes to the totals only; unlike {@link #transferred}, they are no sign of progress. */
  public void count(long sentBytes, long receivedBytes) {
    traffic.add(sentBytes, receivedBytes);
  }

  /** Adds the bytes so far, and all later ones, to the totals of a host. Call it once. */
  public void countIn(Traffic totals) {
    totals.add(traffic.sentBytes(), traffic.receivedBytes());
    traffic = totals;
  }

  /** Counts bytes that have crossed the link, in either direction. */
  public void transferred(long bytes) {
    bytesSinceProgress += bytes;
    if (bytesSinceProgress >= PROGRESS_BYTES) {
      bytesSinceProgress = 0;
      progressNanos = loop.nanoTime();
    }
  }

  /** Returns the time since the last few kilobytes were transferred. */
  public Duration sinceProgress() {
    return Duration.ofNanos(loop.nanoTime() - progressNanos);
  }

  /** Returns the time since the last call of {@link #received}. */
  public Duration sinceReceived() {
    return Duration.ofNanos(loop.nanoTime() - receivedNanos);
  }
}
