package io.defradb.db.feed;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Stores the feeds that a restored node's log was copied from, so that their readers can continue
 * in the new feed.
 */
public final class FeedOrigins {
  private static final byte[] KEY = {'f'};
  private static final int FEEDS_MAX = 16;

  private FeedOrigins() {}

  /** Returns, by feed ID, the sequence number up to which that feed equals this one. */
  public static Map<String, Long> read(LocalState local) {
    Map<String, Long> origins = new LinkedHashMap<>();
    byte[] stored = local.get(Space.RESTORE, KEY);
    if (stored != null) {
      for (var in = new ByteSource(stored); !in.isAtEnd(); ) {
        origins.put(in.text(), in.varint());
      }
    }
    return origins;
  }

  /** Records that the log is a copy of a feed that ended at {@code seq}. */
  public static void add(LocalState local, String feedId, long seq) {
    var out = new ByteSink().text(feedId).varint(seq);
    read(local).entrySet().stream()
        .limit(FEEDS_MAX - 1)
        .forEach(origin -> out.text(origin.getKey()).varint(origin.getValue()));
    local.put(Space.RESTORE, KEY, out.toBytes());
  }

  /** Records that the log equals no other feed. */
  public static void clear(LocalState local) {
    local.delete(Space.RESTORE, KEY);
  }
}
