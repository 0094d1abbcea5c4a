package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.DefraClient;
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
  private final DefraClient client;
  private final LongSupplier nanoTime;
  private long dueAt;
  private long renewedAt;

  /**
   * @param nanoTime clock such as {@link System#nanoTime}
   */
  FeedRetention(String consumer, DefraClient client, LongSupplier nanoTime) {
    this.consumer = consumer;
    this.client = client;
    this.nanoTime = nanoTime;
    this.dueAt = nanoTime.getAsLong();
    this.renewedAt = dueAt;
  }

  boolean isDue() {
    return nanoTime.getAsLong() - dueAt >= 0;
  }

  /** Returns whether a report with news may be sent before the lease is due. */
  boolean allowsEarlyReport() {
    return nanoTime.getAsLong() - renewedAt >= AWAITED_INTERVAL.toNanos();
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
            .mapToLong(
                offset ->
                    offset instanceof SourceOffset.Snapshotting at
                        ? at.parts().firstSeq()
                        : ((SourceOffset.Streaming) offset).seq())
            .min()
            .orElse(position);
    ObjectNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("feedId", feedId)
            .put("seq", seq)
            .put("ttlSeconds", HELD_FOR.toSeconds());
    body.set("delivery", delivery);
    try {
      JsonNode awaited =
          client
              .call(
                  "PUT",
                  "/changes/consumers/" + DefraClient.encode(consumer),
                  body.toString().getBytes(StandardCharsets.UTF_8))
              .path("awaited");
      schedule(
          awaited.asBoolean() ? AWAITED_INTERVAL : awaited.isBoolean() ? INTERVAL : SLOW_INTERVAL);
      return awaited.asBoolean();
    } catch (DefraException e) {
      LOG.warn("Cannot renew feed retention for {} at seq {}: {}", consumer, seq, e.getMessage());
      boolean isTemporary = e.code().category().isRetryable() || e.code() == ErrorCode.FEED_GONE;
      schedule(isTemporary ? INTERVAL : SLOW_INTERVAL);
      return false;
    }
  }

  private void schedule(Duration delay) {
    renewedAt = nanoTime.getAsLong();
    dueAt = renewedAt + delay.toNanos();
  }
}
