package io.defradb.connect.iceberg.table;

import java.util.Set;

/**
 * Limits the removal of rows that a complete snapshot lacks.
 *
 * @param percentMax the share of the rows above which the writer stops and asks; 0 = all rows stay
 * @param confirmed the IDs of the snapshots that may remove any share
 * @param blockingReason why the writer must never remove such rows; empty = it may
 */
public record SweepRule(int percentMax, Set<String> confirmed, String blockingReason) {
  public static final int DEFAULT_PERCENT = 50;

  public SweepRule {
    confirmed = Set.copyOf(confirmed);
    blockingReason = percentMax <= 0 ? "max-sweep-percent is 0" : blockingReason;
  }
}
