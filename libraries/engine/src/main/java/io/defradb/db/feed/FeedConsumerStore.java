package io.defradb.db.feed;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Stores the registered consumers of the change feed, by their names in UTF-8. */
final class FeedConsumerStore {
  private static final int COUNT_MAX = RecordKind.FEED_CONSUMER.max();
  private static final int NAME_CHARS_MAX = 200;
  private static final LocalTable<String, FeedConsumer> CONSUMERS =
      LocalTable.keyed(
          RecordKind.FEED_CONSUMER,
          Codec.UTF8,
          name ->
              Codec.ofBytes(FeedConsumerCodec::encode, it -> FeedConsumerCodec.decode(name, it)));

  private FeedConsumerStore() {}

  /** Adds or replaces a consumer, and deletes expired ones. */
  static void put(LocalState local, FeedConsumer feedConsumer, Instant now) {
    if (feedConsumer.name().isEmpty() || feedConsumer.name().length() > NAME_CHARS_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "consumer name must have 1 to 200 characters");
    }
    int others = 0;
    for (FeedConsumer stored : list(local)) {
      if (stored.expires().isBefore(now)) {
        remove(local, stored.name());
      } else if (!stored.name().equals(feedConsumer.name())) {
        others++;
      }
    }
    if (others >= COUNT_MAX) {
      throw new DefraException(ErrorCode.BUSY, "too many consumers", "Max", COUNT_MAX);
    }
    write(local, feedConsumer);
    DeliveryReport report = feedConsumer.report();
    if (report != null) {
      replaceFormerTasks(local, feedConsumer.name(), report);
    }
  }

  /**
   * Withdraws the reports of tasks whose shards were reassigned. Their positions are retained until
   * every shard has a new task.
   */
  private static void replaceFormerTasks(LocalState local, String name, DeliveryReport report) {
    List<String> former = new ArrayList<>();
    int assigned = report.shards().size();
    for (FeedConsumer other : list(local)) {
      DeliveryReport earlier = other.report();
      if (earlier == null
          || other.name().equals(name)
          || !earlier.connector().equals(report.connector())) {
        continue;
      }
      if (earlier.shards().isEmpty() || report.replaces(earlier)) {
        write(
            local,
            new FeedConsumer(other.name(), other.seq(), other.expires(), earlier.withdrawn()));
        former.add(other.name());
      } else {
        assigned += earlier.shards().size();
      }
    }
    if (assigned == report.shardCount()) {
      former.forEach(each -> remove(local, each));
    }
  }

  private static void write(LocalState local, FeedConsumer consumer) {
    CONSUMERS.put(local, consumer.name(), consumer);
  }

  static void remove(LocalState local, String name) {
    CONSUMERS.delete(local, name);
  }

  /** Returns all consumers by name, including expired ones. */
  static List<FeedConsumer> list(LocalState local) {
    return CONSUMERS.values(local);
  }

  /** Returns the lowest sequence number whose image a consumer still needs. */
  static OptionalLong heldFrom(LocalState local, Instant now) {
    return list(local).stream()
        .filter(feedConsumer -> feedConsumer.expires().isAfter(now))
        .mapToLong(FeedConsumer::seq)
        .min();
  }
}
