package io.defradb.libp2p.protocol.bitswap;

import io.defradb.api.PublicApi;
import java.util.concurrent.atomic.LongAdder;

/**
 * Metric counters of the bitswap protocol, such as blocks received and sent, timed-out fetches and
 * dropped requests. Thread-safe.
 */
@PublicApi
public final class BitswapStats {
  final LongAdder received = new LongAdder();
  final LongAdder unasked = new LongAdder();
  final LongAdder sent = new LongAdder();
  final LongAdder late = new LongAdder();
  final LongAdder refused = new LongAdder();
  final LongAdder ignored = new LongAdder();
  final LongAdder unread = new LongAdder();
  final LongAdder unsent = new LongAdder();

  /** Returns the requested blocks received. */
  public long received() {
    return received.sum();
  }

  /** Returns the blocks received without being requested; they are dropped. */
  public long unasked() {
    return unasked.sum();
  }

  /** Returns the blocks sent to peers. */
  public long sent() {
    return sent.sum();
  }

  /** Returns the fetches that timed out. */
  public long late() {
    return late.sum();
  }

  /** Returns the fetches rejected because too many were queued. */
  public long refused() {
    return refused.sum();
  }

  /** Returns the wants of peers dropped because the peer had too many. */
  public long ignored() {
    return ignored.sum();
  }

  /** Returns the requested blocks that could not be read from the store; reads are retried. */
  public long unread() {
    return unread.sum();
  }

  /** Returns the response messages lost because their stream failed. */
  public long unsent() {
    return unsent.sum();
  }
}
