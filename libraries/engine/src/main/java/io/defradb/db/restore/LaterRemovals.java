package io.defradb.db.restore;

import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedFloors;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Finds what retention and truncations have done after a point. The log does not have the removed
 * data.
 */
final class LaterRemovals {
  private LaterRemovals() {}

  /**
   * Describes the irreversible change of a collection after an entry and its time, if there is any.
   */
  static Optional<String> find(
      Transaction transaction, CollectionVersion collection, long point, Instant time) {
    var records = new RetentionRecords(transaction, collection);
    String name = collection.name();
    var forgotten = new Forgotten(transaction, collection);
    long truncatedAt = forgotten.until(Forgotten.Cause.TRUNCATION);
    boolean isTruncated = truncatedAt > 0 && truncatedAt >= time.getEpochSecond();
    boolean isDated = forgotten.lastRemoval().isPresent();
    if (isDated
        ? forgotten.lastRemoval().orElseThrow().isAfter(time)
        : isTruncated
            || forgotten.hasEvicted()
            || forgotten.hasCut()
            || FeedFloors.of(transaction, Set.of(name)) > point) {
      return Optional.of(
          isTruncated
              ? name + " was truncated since then"
              : "retention "
                  + (isDated ? "has" : "may have")
                  + " removed documents or commits of "
                  + name
                  + " since then");
    }
    return records.policySetAt().isAfter(time)
        ? Optional.of("the retention policy of " + name + " has changed since then")
        : Optional.empty();
  }
}
