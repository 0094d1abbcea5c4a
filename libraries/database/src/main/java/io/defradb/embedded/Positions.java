package io.defradb.embedded;

import io.defradb.acp.Principal;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedQuery;
import io.defradb.db.feed.FeedReader;
import io.defradb.db.feed.Shard;
import io.defradb.db.log.LogEntry;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Formats the resume tokens of an embedded database's change feed, and parses one to open a feed
 * reader at that position.
 */
final class Positions {
  private Positions() {}

  /**
   * @param time of the entry {@code seq}
   */
  static ChangePosition of(String feedId, long seq, @Nullable Instant time) {
    return new ChangePosition(feedId + ":" + seq + (time == null ? "" : ":" + time));
  }

  /**
   * Opens a reader at a position.
   *
   * @param collections empty = all
   * @throws DefraException FEED_GONE, INVALID_ARGUMENT
   */
  static FeedReader open(
      Feed feed, ChangePosition from, Set<String> collections, Principal principal) {
    var query =
        new FeedQuery(
            collections,
            Set.of(),
            Shard.ALL,
            Set.of(LogEntry.Kind.DOCUMENT),
            Set.of(),
            Set.of(FeedQuery.Part.AFTER),
            false,
            FeedQuery.Detail.BRIEF,
            DocumentFilter.NONE);
    if (from.equals(ChangePosition.NEWEST)) {
      return feed.open(null, new Feed.Start.Now(), query, principal);
    }
    if (from.equals(ChangePosition.OLDEST)) {
      long before = feed.info().oldestImageSeq() - 1;
      return feed.open(null, new Feed.Start.After(before), query, principal);
    }
    String[] parts = from.text().split(":", 3);
    try {
      Instant time = parts.length < 3 ? null : Instant.parse(parts[2]);
      long seq = Long.parseLong(parts[1]);
      return feed.open(parts[0], new Feed.Start.After(seq, time), query, principal);
    } catch (NumberFormatException | DateTimeException | ArrayIndexOutOfBoundsException invalid) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "this is not a position of a change", "Text", from.text());
    }
  }
}
