package io.defradb.db.feed;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Stores, for each collection, the last log entry that retention has removed. The feed of the
 * collection begins after it.
 */
public final class FeedFloors {
  private static final LocalValue<Map<String, Long>> FLOORS =
      LocalValue.of(RecordKind.FEED_FLOORS, Codec.TEXT.mapTo(Codec.VARINT));

  private FeedFloors() {}

  /** Raises the floors, given by collection ID. */
  public static void raise(LocalState local, Map<String, Long> removed) {
    Map<String, Long> floors = read(local);
    removed.forEach((id, seq) -> floors.merge(id, seq, Math::max));
    FLOORS.set(local, floors);
  }

  /** Returns the highest floor of the named collections, or of all if none is named. */
  public static long of(Transaction transaction, Set<String> names) {
    long highest = 0;
    for (Map.Entry<String, Long> floor : read(transaction.local()).entrySet()) {
      if (transaction
          .catalog()
          .activeById(floor.getKey())
          .filter(active -> names.isEmpty() || names.contains(active.name()))
          .isPresent()) {
        highest = Math.max(highest, floor.getValue());
      }
    }
    return highest;
  }

  /**
   * Throws if retention has removed an entry after {@code seq} of the named collections, or of any.
   */
  static void require(Transaction transaction, Set<String> names, long seq, String feedId) {
    long floor = of(transaction, names);
    if (seq < floor) {
      throw new FeedGoneException(
          "retention has removed the next entries, or a truncation has",
          feedId,
          floor + 1,
          transaction.log().newestSeq());
    }
  }

  /** Returns the floors by collection ID. */
  static Map<String, Long> read(LocalState local) {
    return new TreeMap<>(FLOORS.get(local).orElse(Map.of()));
  }
}
