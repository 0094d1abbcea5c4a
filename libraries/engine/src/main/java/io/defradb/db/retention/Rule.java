package io.defradb.db.retention;

import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.SizeLimit;

/** A reason to examine documents. Each rule of a collection has its own pass through the log. */
enum Rule {
  /** Evicts by age or filter. */
  AGE,
  /**
   * Evicts the oldest documents, and cuts long histories, when the collection nears its size limit.
   */
  SIZE,
  /** Does the same without a confirmation, at the limit. */
  DROP,
  /**
   * Cuts histories. Under a size limit it also does so without a setting, because a cut needs the
   * keepers, and would come too late in an outage.
   */
  HISTORY,
  /**
   * Records the confirmations of a keeper that may have forgotten the documents when this node
   * evicts them.
   */
  HANDOVER,
  /** Records the confirmations of all keepers, with which {@link #SIZE} evicts while offline. */
  PROMISE;

  static final double CUTTING_FROM = 0.15;
  private static final double DROPPING_FROM = 0.9;
  private static final double STEP = 0.05;

  /**
   * Returns the bytes that this rule wants to remove from a collection of that size; 0 if it does
   * not apply.
   */
  long excess(RetentionPolicy policy, long sizeBytes) {
    long max = policy.maxBytes();
    return switch (this) {
      case AGE -> policy.evictAfter() != null || (max == 0 && policy.evicts()) ? Long.MAX_VALUE : 0;
      case SIZE -> above(SizeLimit.EVICTING_FROM, max, sizeBytes);
      case DROP ->
          policy.options().contains(RetentionPolicy.Option.DROP_UNCONFIRMED)
              ? above(DROPPING_FROM, max, sizeBytes)
              : 0;
      case HISTORY ->
          boundsHistory(policy)
              ? Long.MAX_VALUE
              : policy.keepers().isEmpty() ? 0 : above(CUTTING_FROM, max, sizeBytes);
      case PROMISE -> max > 0 && !policy.keepers().isEmpty() ? Long.MAX_VALUE : 0;
      case HANDOVER -> policy.evicts() && !policy.keepers().isEmpty() ? Long.MAX_VALUE : 0;
    };
  }

  static boolean boundsHistory(RetentionPolicy policy) {
    return policy.keepCommits() > 0 || policy.keepFor() != null;
  }

  /** Returns whether this rule only records confirmations. */
  boolean isInAdvance() {
    return this == HANDOVER || this == PROMISE;
  }

  private static long above(double share, long max, long size) {
    return max > 0 && size > share * max ? size - (long) ((share - STEP) * max) : 0;
  }
}
