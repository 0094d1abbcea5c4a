package io.defradb.db.feed;

import io.defradb.db.local.LocalState;
import io.defradb.schema.CollectionVersion;
import java.util.BitSet;

/** Combines the reports of a source connector's tasks into what Kafka has of a collection. */
public final class Deliveries {
  private Deliveries() {}

  /**
   * A range of the log. Kafka has the current state of each document whose last entry has {@code
   * afterSeq < seq <= throughSeq}. A document that was deleted before the connector's first
   * snapshot has no event.
   *
   * @param blockingReason why nothing counts as delivered, for the operator; otherwise empty
   */
  public record Delivered(long afterSeq, long throughSeq, String blockingReason) {}

  /**
   * Returns what a connector has delivered. The range never exceeds the position at which the
   * connector would resume. From the first call until the node stops, the connector reports every
   * second and advances the offsets of idle shards and collections.
   */
  public static Delivered of(
      FeedState state, LocalState local, String connector, CollectionVersion collection) {
    if (collection.policy() != null) {
      return blocked(
          connector, "may have been unable to read documents, because the collection has a policy");
    }
    state.markAwaited(connector);
    long after = 0;
    long through = Long.MAX_VALUE;
    int shardCount = 0;
    var reported = new BitSet();
    for (FeedConsumer consumer : FeedConsumerStore.list(local)) {
      DeliveryReport report = consumer.report();
      if (report == null || !report.connector().equals(connector) || report.shards().isEmpty()) {
        continue;
      }
      if (!report.feedId().equals(state.feedId())) {
        return blocked(connector, "has not reported since the change feed was renewed");
      }
      Delivered range = report.collections().get(collection.name());
      if (range == null) {
        return blocked(connector, "does not capture " + collection.name());
      }
      if (!range.blockingReason().isEmpty()) {
        return blocked(connector, range.blockingReason());
      }
      after = Math.max(after, range.afterSeq());
      through = Math.min(through, Math.min(range.throughSeq(), consumer.seq()));
      shardCount = report.shardCount();
      report.shards().forEach(reported::set);
    }
    if (shardCount == 0) {
      return blocked(
          connector,
          "has not reported to this node: check its name, its version and its permission feed-consume");
    }
    int missing = reported.nextClearBit(0);
    return missing < shardCount
        ? blocked(connector, "has not reported shard " + missing + "/" + shardCount)
        : new Delivered(Math.min(after, through), through, "");
  }

  private static Delivered blocked(String connector, String reason) {
    return new Delivered(0, 0, "The source connector " + connector + " " + reason + ".");
  }
}
