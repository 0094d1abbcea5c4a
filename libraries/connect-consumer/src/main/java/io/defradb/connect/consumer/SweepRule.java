package io.defradb.connect.consumer;

import java.util.Set;

/**
 * Limits the removal of rows that a complete snapshot lacks.
 *
 * @param percentMax the share of the rows above which the writer stops and asks; 0 = all rows stay
 * @param confirmed the IDs of the sweeps that may remove any share
 * @param blockingReason why the writer must never remove such rows; empty = it may
 */
public record SweepRule(int percentMax, Set<String> confirmed, String blockingReason) {
  public static final int DEFAULT_PERCENT = 50;

  public SweepRule {
    confirmed = Set.copyOf(confirmed);
    blockingReason = percentMax <= 0 ? "max-sweep-percent is 0" : blockingReason;
  }

  /** Returns why a snapshot must remove no rows; empty if it may. */
  public String blockingReason(SnapshotCoverage snapshot) {
    return snapshot.complete()
        ? blockingReason
        : "the source may have omitted documents, or the collection evicts them";
  }

  /** Returns the message with which an example stops if a sweep is not permitted. */
  public static String question(String rows, String sweepId, long missing, long covered) {
    return ("A complete snapshot lacks %d of %d rows of %s. They were not removed, because they may"
            + " be the only copy. To remove them, add --confirmed-sweeps %s. To keep them, add"
            + " --max-sweep-percent 0")
        .formatted(missing, covered, rows, sweepId);
  }

  /** Returns whether a sweep may remove {@code missing} of the rows that it covers. */
  public boolean permits(String sweepId, long missing, long covered) {
    return missing * 100 <= covered * percentMax || confirmed.contains(sweepId);
  }
}
