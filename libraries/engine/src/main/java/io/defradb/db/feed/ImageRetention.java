package io.defradb.db.feed;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogReader;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Enforces the change feed's retention period by deleting expired before and after images of
 * documents. It deletes them as one key range. Call it periodically, from one thread; costs a few
 * look-ups if there is nothing to remove.
 */
public final class ImageRetention {
  /** The default retention of images. */
  public static final Duration DEFAULT = Duration.ofDays(7);

  private final Database database;
  private final KeyValueStore store;
  private final FeedState state;
  private final InstantSource clock;
  private final Duration kept;

  public ImageRetention(
      Database database, KeyValueStore store, FeedState state, InstantSource clock, Duration kept) {
    this.database = database;
    this.store = store;
    this.state = state;
    this.clock = clock;
    this.kept = kept;
  }

  /** Removes expired images, except those that a consumer still needs. */
  public void sweep() {
    Instant now = clock.instant();
    long upTo;
    try (Transaction transaction = database.begin(true)) {
      long old = newestBefore(now.minus(kept), transaction.log());
      upTo =
          Math.min(
              old, FeedConsumerStore.heldFrom(transaction.local(), now).orElse(Long.MAX_VALUE) - 1);
    }
    if (upTo <= state.imagesRemovedUpTo()) {
      return;
    }
    var batch = new WriteBatch();
    batch.deleteRange(LogKeys.IMAGES, LogKeys.seq(0), LogKeys.seq(upTo + 1));
    state.noteRemoval(batch, upTo);
    state.imagesAreRemoved(upTo); // first: a removed image must not look like a missing document
    store.write(batch, Durability.OS);
  }

  /**
   * Finds the newest entry before {@code limit} by binary search. Times decrease only as far as
   * clocks are set back.
   */
  private static long newestBefore(Instant limit, LogReader log) {
    long low = log.oldestSeq() - 1;
    long high = log.newestSeq();
    while (low < high) {
      long middle = low + (high - low + 1) / 2;
      boolean isOld = log.next(middle - 1).map(entry -> entry.time().isBefore(limit)).orElse(false);
      if (isOld) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
