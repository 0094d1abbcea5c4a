package io.defradb.connect.source;

import io.defradb.client.DefraClient;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.error.DefraException;
import java.time.Duration;
import java.util.Collection;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically renews the Kafka source task's lease on the node's change feed, so that the node
 * keeps the old document states (images) needed for change events. The task needs the images after
 * the offsets that Connect has stored. For one thread.
 */
final class FeedRetention {
  private static final Logger LOG = LoggerFactory.getLogger(FeedRetention.class);
  private static final Duration EVERY = Duration.ofMinutes(1);
  private static final Duration HELD_FOR = Duration.ofDays(7);

  private final String consumer;
  private final DefraClient client;
  private final Supplier<Collection<SourceOffset>> stored;
  private final LongSupplier nanoTime;
  private @Nullable Long renewedAt;

  /**
   * @param stored offsets at which the task would resume after a restart
   * @param nanoTime clock such as {@link System#nanoTime}
   */
  FeedRetention(
      String consumer,
      DefraClient client,
      Supplier<Collection<SourceOffset>> stored,
      LongSupplier nanoTime) {
    this.consumer = consumer;
    this.client = client;
    this.stored = stored;
    this.nanoTime = nanoTime;
  }

  /** Returns whether the lease was due. */
  boolean renewWhenDue() throws InterruptedException {
    long now = nanoTime.getAsLong();
    Long last = renewedAt;
    if (last != null && now - last < EVERY.toNanos()) {
      return false;
    }
    renewedAt = now;
    String feedId = "";
    long seq = Long.MAX_VALUE;
    for (SourceOffset offset : stored.get()) {
      if (offset instanceof SourceOffset.Streaming at) {
        feedId = at.feedId();
        seq = Math.min(seq, at.seq());
      }
    }
    if (feedId.isEmpty()) {
      return true;
    }
    try {
      client.holdChanges(consumer, feedId, seq, HELD_FOR.toSeconds());
    } catch (DefraException e) {
      LOG.warn("Cannot renew feed retention for {} at seq {}: {}", consumer, seq, e.getMessage());
    }
    return true;
  }
}
