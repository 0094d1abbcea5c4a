package io.defradb.db.feed;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Stores, for each collection, the last log entry that retention has removed. The feed of the
 * collection begins after it.
 */
public final class FeedFloors {
  private static final byte[] KEY = {'f'};

  private FeedFloors() {}

  /** Raises the floors, given by collection ID. */
  public static void raise(LocalState local, Map<String, Long> removed) {
    Map<String, Long> floors = read(local);
    removed.forEach((id, seq) -> floors.merge(id, seq, Math::max));
    var out = new ByteSink();
    floors.forEach((id, seq) -> out.text(id).varint(seq));
    local.put(Space.RETENTION, KEY, out.toBytes());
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
    Map<String, Long> floors = new TreeMap<>();
    byte[] stored = local.get(Space.RETENTION, KEY);
    if (stored != null) {
      for (var in = new ByteSource(stored); !in.isAtEnd(); ) {
        floors.put(in.text(), in.varint());
      }
    }
    return floors;
  }
}
