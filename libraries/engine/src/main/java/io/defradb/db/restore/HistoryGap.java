package io.defradb.db.restore;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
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
  private static final LocalTable<String, HistoryGap> GAPS =
      LocalTable.of(
          RecordKind.HISTORY_GAP,
          Codec.UTF8,
          Codec.UTF8.map(HistoryGap::parse, HistoryGap::toText));

  /** Returns the gaps of a store. */
  public static List<HistoryGap> all(LocalState local) {
    return GAPS.values(local);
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
    GAPS.put(local, from.toString(), this);
  }

  boolean contains(Instant time) {
    return time.isAfter(from) && time.isBefore(to);
  }

  /** Returns whether the store lacks the state that a feed had at a time. */
  public boolean contains(String feed, Instant time) {
    return feed.equals(feedId) ? time.isAfter(from) : contains(time);
  }
}
