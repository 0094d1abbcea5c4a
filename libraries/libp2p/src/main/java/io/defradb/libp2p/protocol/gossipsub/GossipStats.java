package io.defradb.libp2p.protocol.gossipsub;

import java.util.concurrent.atomic.LongAdder;

/**
 * Metric counters of libp2p's gossipsub: messages sent, delivered and dropped, and peer
 * subscriptions ignored. Thread-safe.
 */
public final class GossipStats {
  final LongAdder sent = new LongAdder();
  final LongAdder delivered = new LongAdder();
  final LongAdder forged = new LongAdder();
  final LongAdder unsent = new LongAdder();
  final LongAdder unheard = new LongAdder();
  final LongAdder untracked = new LongAdder();

  /** Returns the messages queued for sending, counted once per receiving peer. */
  public long sent() {
    return sent.sum();
  }

  /** Returns the new messages delivered for subscribed topics. */
  public long delivered() {
    return delivered.sum();
  }

  /** Returns the messages dropped because of a missing or invalid signature. */
  public long forged() {
    return forged.sum();
  }

  /** Returns the messages dropped because a peer read too slowly. */
  public long unsent() {
    return unsent.sum();
  }

  /** Returns the messages dropped because too many were being validated. */
  public long unheard() {
    return unheard.sum();
  }

  /**
   * Returns the peer subscriptions that were not stored because of a limit. These peers receive no
   * messages of the topic.
   */
  public long untracked() {
    return untracked.sum();
  }
}
