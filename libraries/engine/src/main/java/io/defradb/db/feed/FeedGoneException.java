package io.defradb.db.feed;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Thrown when a reader cannot resume the change feed because its position has expired, lies beyond
 * the end, or belongs to a feed with another ID.
 */
public final class FeedGoneException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final String feedId;
  private final long oldestSeq;
  private final long newestSeq;

  FeedGoneException(String text, String feedId, long oldestSeq, long newestSeq) {
    super(ErrorCode.FEED_GONE, text, "FeedID", feedId);
    this.feedId = feedId;
    this.oldestSeq = oldestSeq;
    this.newestSeq = newestSeq;
  }

  /** Returns the ID of the current feed. */
  public String feedId() {
    return feedId;
  }

  /** Returns the first entry from which the same request can be served. */
  public long oldestSeq() {
    return oldestSeq;
  }

  public long newestSeq() {
    return newestSeq;
  }
}
