package io.defradb.db.feed;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Stores the name, position and expiry time of each registered consumer of the change feed.
 *
 * <pre>
 * name, UTF-8 -> seq(8), expiry in epoch milliseconds(8)
 * </pre>
 */
final class FeedConsumerStore {
  private static final int COUNT_MAX = 1000;
  private static final int NAME_CHARS_MAX = 200;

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
    local.put(
        Space.FEED_CONSUMER,
        key(feedConsumer.name()),
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(feedConsumer.seq())
            .putLong(feedConsumer.expires().toEpochMilli())
            .array());
  }

  static void remove(LocalState local, String name) {
    local.delete(Space.FEED_CONSUMER, key(name));
  }

  /** Returns all consumers by name, including expired ones. */
  static List<FeedConsumer> list(LocalState local) {
    var consumers = new ArrayList<FeedConsumer>();
    for (LocalState.Entry entry : local.list(Space.FEED_CONSUMER, new byte[0])) {
      ByteBuffer value = ByteBuffer.wrap(entry.value());
      consumers.add(
          new FeedConsumer(
              new String(entry.key(), StandardCharsets.UTF_8),
              value.getLong(),
              Instant.ofEpochMilli(value.getLong())));
    }
    return consumers;
  }

  /** Returns the lowest sequence number whose image a consumer still needs. */
  static OptionalLong heldFrom(LocalState local, Instant now) {
    return list(local).stream()
        .filter(feedConsumer -> feedConsumer.expires().isAfter(now))
        .mapToLong(FeedConsumer::seq)
        .min();
  }

  private static byte[] key(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }
}
