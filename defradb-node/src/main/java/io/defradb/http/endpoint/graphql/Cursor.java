package io.defradb.http.endpoint.graphql;

import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.log.LogEntry;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/**
 * The position of a subscription in the node's log. Its text has the form of the event IDs of the
 * change feed.
 *
 * @param seq the last entry that was read
 * @param time when that entry was applied, which reveals a store that was replaced by an older
 *     copy; {@code null} = unknown
 */
record Cursor(String feedId, long seq, @Nullable Instant time) {
  /**
   * Returns the position at which a subscription begins.
   *
   * @param after {@code now}, {@code null} or the text of a cursor
   * @throws DefraException INVALID_ARGUMENT, FEED_GONE
   */
  static Cursor start(@Nullable String after, Feed feed, Transaction transaction) {
    if (after == null) {
      return new Cursor(feed.id(), transaction.log().newestSeq(), null);
    }
    if (after.equals("now")) {
      long seq = transaction.log().newestSeq();
      return new Cursor(
          feed.id(), seq, transaction.log().entry(seq).map(LogEntry::time).orElse(null));
    }
    Cursor given = parse(after);
    feed.requirePosition(transaction, given.feedId, new Feed.Start.After(given.seq, given.time));
    return new Cursor(feed.id(), given.seq, given.time);
  }

  private static Cursor parse(String text) {
    String[] parts = text.split(":", 3);
    if (parts.length < 2 || !parts[1].matches("[0-9]{1,18}")) {
      throw invalid();
    }
    try {
      Instant time = parts.length == 3 ? Instant.parse(parts[2]) : null;
      return new Cursor(parts[0], Long.parseLong(parts[1]), time);
    } catch (DateTimeParseException notTime) {
      throw invalid();
    }
  }

  private static DefraException invalid() {
    return new DefraException(
        ErrorCode.INVALID_ARGUMENT, "extensions.after must be \"now\" or the cursor of an event");
  }

  Cursor at(LogEntry entry) {
    return new Cursor(feedId, entry.seq(), entry.time());
  }

  String text() {
    return feedId + ":" + seq + (time == null ? "" : ":" + time);
  }
}
