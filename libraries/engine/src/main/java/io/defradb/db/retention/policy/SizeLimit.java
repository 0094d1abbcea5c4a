package io.defradb.db.retention.policy;

/** Relates the size limit of a collection to the bytes of its data. */
public final class SizeLimit {
  /** A size includes room for the removed entries that wait for a compaction. */
  public static final double RESERVE = 1.25;

  /** The share of the limit from which documents are evicted. */
  public static final double EVICTING_FROM = 0.8;

  private SizeLimit() {}

  /** Returns the bytes that a collection can have without evicting. */
  public static long usable(long maxBytes) {
    return (long) (maxBytes * EVICTING_FROM / RESERVE);
  }
}
