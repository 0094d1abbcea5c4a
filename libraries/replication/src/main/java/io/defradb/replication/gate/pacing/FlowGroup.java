package io.defradb.replication.gate.pacing;

import java.time.Duration;
import java.util.Set;

/**
 * Collections that are sent to a peer together: one with a rate limit, or all without a limit that
 * have the same priority.
 *
 * @param delay time until the rate limit allows more, zero = now
 * @param changesMax number of commits or documents that the rate limit allows in about a second
 */
public record FlowGroup(Set<String> collectionIds, int priority, Duration delay, int changesMax) {
  /** The value of {@code changesMax} without a rate limit. */
  public static final int UNLIMITED = Integer.MAX_VALUE;

  public boolean isLimited() {
    return changesMax != UNLIMITED;
  }
}
