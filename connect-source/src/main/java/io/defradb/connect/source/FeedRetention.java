package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.NodeClient;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically renews the Kafka source task's lease on the node's change feed, so that the node
 * keeps the changes after the offsets that Connect has stored. The lease also reports what the task
 * has delivered. For one thread.
 */
final class FeedRetention {
  private static final Logger LOG = LoggerFactory.getLogger(FeedRetention.class);

  /** The interval while the node waits for deliveries in order to evict documents. */
  private static final Duration AWAITED_INTERVAL = Duration.ofSeconds(1);

  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** The interval for a node that rejects the lease or ignores reports. */
  private static final Duration SLOW_INTERVAL = Duration.ofMinutes(1);

  private static final Duration HELD_FOR = Duration.ofDays(7);

  private final String consumer;
  private final NodeClient client;
  private final LongSupplier nanoTime;
  private long dueAt;

  /**
   * @param nanoTime clock such as {@link System#nanoTime}
   */
  FeedRetention(String consumer, NodeClient client, LongSupplier nanoTime) {
    this.consumer = consumer;
    this.client = client;
    this.nanoTime = nanoTime;
    this.dueAt = nanoTime.getAsLong();
  }

  boolean isDue() {
    return nanoTime.getAsLong() - dueAt >= 0;
  }

  /**
   * Renews the lease, and returns whether the node waits for the connector's deliveries.
   *
   * @param stored offsets at which the task would resume after a restart
   * @param position where the lease begins if no offset of this feed is stored
   */
  boolean renew(String feedId, Collection<SourceOffset> stored, long position, ObjectNode delivery)
      throws InterruptedException {
    long seq =
        stored.stream()
            .filter(offset -> offset.feedId().equals(feedId))
            .mapToLong(offset ->
                offset instanceof SourceOffset.Snapshotting at
                    ? at.parts().firstSeq()
                    : ((SourceOffset.Streaming) offset).seq())
            .min()
            .orElse(position);
    try {
      JsonNode awaited =
          register(client, consumer, feedId, seq, HELD_FOR, delivery).path("awaited");
      schedule(
          awaited.asBoolean() ? AWAITED_INTERVAL : awaited.isBoolean() ? INTERVAL : SLOW_INTERVAL);
      return awaited.asBoolean();
    } catch (DefraException e) {
      LOG.warn(
          "Cannot renew feed retention for {} at seq {}, so the node may call an erasure complete before its topic has it: {}",
          consumer,
          seq,
          e.getMessage());
      boolean isTemporary = e.code().category().isRetryable() || e.code() == ErrorCode.FEED_GONE;
      schedule(isTemporary ? INTERVAL : SLOW_INTERVAL);
      return false;
    }
  }

  /** Stores a lease with its report, and returns the node's response. */
  static JsonNode register(
      NodeClient client,
      String consumer,
      String feedId,
      long seq,
      Duration ttl,
      ObjectNode delivery)
      throws InterruptedException {
    ObjectNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("feedId", feedId)
            .put("seq", seq)
            .put("ttlSeconds", ttl.toSeconds());
    body.set("delivery", delivery);
    return client.call(
        "PUT",
        "/changes/consumers/" + NodeClient.encode(consumer),
        body.toString().getBytes(StandardCharsets.UTF_8));
  }

  private void schedule(Duration delay) {
    dueAt = nanoTime.getAsLong() + delay.toNanos();
  }
}
