package io.defradb.db.feed;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Stores the feeds that a restored node's log was copied from, so that their readers can continue
 * in the new feed.
 */
public final class FeedOrigins {
  private static final LocalValue<Map<String, Long>> ORIGINS =
      LocalValue.of(RecordKind.RESTORE_POSITION, 'f', Codec.TEXT.mapTo(Codec.VARINT));
  private static final int FEEDS_MAX = 16;

  private FeedOrigins() {}

  /** Returns, by feed ID, the sequence number up to which that feed equals this one. */
  public static Map<String, Long> read(LocalState local) {
    return ORIGINS.get(local).orElse(Map.of());
  }

  /** Records that the log is a copy of a feed that ended at {@code seq}. */
  public static void add(LocalState local, String feedId, long seq) {
    Map<String, Long> origins = new LinkedHashMap<>(Map.of(feedId, seq));
    read(local).entrySet().stream()
        .limit(FEEDS_MAX - 1)
        .forEach(origin -> origins.put(origin.getKey(), origin.getValue()));
    ORIGINS.set(local, origins);
  }

  /** Records that the log equals no other feed. */
  public static void clear(LocalState local) {
    ORIGINS.delete(local);
  }
}
