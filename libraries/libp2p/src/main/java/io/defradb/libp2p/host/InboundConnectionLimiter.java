package io.defradb.libp2p.host;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.TimeUnit;

/**
 * Limits the rate of a libp2p host's inbound connections and the number of their pending
 * handshakes, with a guaranteed share for each source network. Thread-safe.
 */
final class InboundConnectionLimiter {
  private static final int BURST_SECONDS = 2;

  /**
   * Guaranteed pending handshakes per source network; peers behind one address may connect at once.
   */
  private static final int FAIR_PENDING = 8;

  private final int perSecondMax;
  private final FairShareLimiter<Bytes> pending;
  private double allowed;
  private long refilledNanos;
  private boolean hasStarted;

  InboundConnectionLimiter(HostSettings settings) {
    this.perSecondMax = settings.inboundPerSecondMax();
    this.pending = new FairShareLimiter<>(settings.inboundPendingMax(), FAIR_PENDING);
  }

  /**
   * Returns whether a connection from {@code remote} is accepted; if so, call {@link #leave} later.
   */
  synchronized boolean enter(Multiaddr remote, long nowNanos) {
    double burst = (double) BURST_SECONDS * perSecondMax;
    double since = hasStarted ? nowNanos - refilledNanos : Double.MAX_VALUE;
    allowed = Math.min(burst, allowed + since * perSecondMax / TimeUnit.SECONDS.toNanos(1));
    refilledNanos = nowNanos;
    hasStarted = true;
    if (allowed < 1 || !pending.tryAcquire(remote.sourceNetwork())) {
      return false;
    }
    allowed--;
    return true;
  }

  void leave(Multiaddr remote) {
    pending.release(remote.sourceNetwork());
  }
}
