package io.defradb.db.restore;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.List;

/**
 * A period whose changes a restored store lacks.
 *
 * @param from the time of the restored state
 * @param to the time of the restore
 * @param feedId the feed of the original node, which can have run beyond that time
 */
public record HistoryGap(Instant from, Instant to, String feedId) {
  private static final String PREFIX = "g";

  /** Returns the gaps of a store. */
  public static List<HistoryGap> all(LocalState local) {
    return local.list(Space.RESTORE, Bytes.utf8(PREFIX).toArray()).stream()
        .map(entry -> parse(Bytes.wrap(entry.value()).toUtf8()))
        .toList();
  }

  /** Reads the result of {@link #toText}. */
  public static HistoryGap parse(String text) {
    String[] parts = text.split(" ", 3);
    return new HistoryGap(Instant.parse(parts[0]), Instant.parse(parts[1]), parts[2]);
  }

  public String toText() {
    return from + " " + to + " " + feedId;
  }

  public void store(LocalState local) {
    local.put(Space.RESTORE, Bytes.utf8(PREFIX + from).toArray(), Bytes.utf8(toText()).toArray());
  }

  boolean contains(Instant time) {
    return time.isAfter(from) && time.isBefore(to);
  }

  /** Returns whether the store lacks the state that a feed had at a time. */
  public boolean contains(String feed, Instant time) {
    return feed.equals(feedId) ? time.isAfter(from) : contains(time);
  }
}
