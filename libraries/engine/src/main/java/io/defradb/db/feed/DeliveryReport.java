package io.defradb.db.feed;

import io.defradb.db.feed.Deliveries.Delivered;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Collections;
import java.util.Map;
import java.util.Set;

/**
 * States what one task of a source connector has delivered to Kafka.
 *
 * @param feedId the feed that the sequence numbers belong to
 * @param shardCount number of shards of the whole connector
 * @param shards the task's shards; empty if other tasks have taken them over
 * @param collections by name, the range that is delivered in all of the task's shards
 */
public record DeliveryReport(
    String connector,
    String feedId,
    int shardCount,
    Set<Integer> shards,
    Map<String, Delivered> collections) {
  private static final int SHARDS_MAX = 256;
  private static final int COLLECTIONS_MAX = 10_000;
  private static final int CHARS_MAX = 500;

  public DeliveryReport {
    shards = Set.copyOf(shards);
    collections = Map.copyOf(collections);
    require(
        !connector.isEmpty() && connector.length() <= CHARS_MAX,
        "connector must have 1 to 500 characters");
    require(shardCount >= 1 && shardCount <= SHARDS_MAX, "shardCount must be between 1 and 256");
    require(
        shards.stream().allMatch(shard -> shard >= 0 && shard < shardCount),
        "shards must be between 0 and shardCount - 1");
    require(collections.size() <= COLLECTIONS_MAX, "a report can have at most 10000 collections");
    collections.forEach((name, range) -> {
      require(
          range.afterSeq() >= 0 && range.throughSeq() >= 0,
          "afterSeq and throughSeq must not be negative");
      require(
          name.length() <= CHARS_MAX && range.blockingReason().length() <= CHARS_MAX,
          "names and obstacles can have at most 500 characters");
    });
  }

  /** Returns whether two tasks with these reports cannot run at the same time. */
  boolean replaces(DeliveryReport earlier) {
    return shardCount != earlier.shardCount
        || !feedId.equals(earlier.feedId)
        || !Collections.disjoint(shards, earlier.shards);
  }

  DeliveryReport withdrawn() {
    return new DeliveryReport(connector, feedId, shardCount, Set.of(), Map.of());
  }

  long lastSeq() {
    return collections.values().stream().mapToLong(Delivered::throughSeq).max().orElse(0);
  }

  private static void require(boolean isValid, String message) {
    if (!isValid) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, message);
    }
  }
}
