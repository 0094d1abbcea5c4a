package io.defradb.db.retention;

import org.jspecify.annotations.Nullable;

/**
 * The position of one rule in the log. It returns to the entries that had to wait, but spends only
 * a small share of the time on them. Not thread-safe.
 */
final class LogPass {
  private static final int BLOCKED_ROUNDS_MAX = 3 * Retention.ROUNDS_PER_SECOND;
  private static final int REVISIT_ROUNDS_MAX = 60 * Retention.ROUNDS_PER_SECOND;
  private static final int REVISITED_PER_ROUND = 5_000 / Retention.ROUNDS_PER_SECOND;

  private long position;
  private long deferred = Long.MAX_VALUE;
  private long nextRound;
  private int blockedRounds;
  private long revisitedRound;
  private int revisitRounds = Retention.ROUNDS_PER_SECOND;
  private long skipped;
  private boolean isAtEnd;

  boolean isDue(long round) {
    return round >= nextRound;
  }

  /** Returns the entry after which the next selection begins. */
  long begin(long round) {
    if (isAtEnd
        && deferred <= position
        && round >= revisitedRound + revisitRounds + skipped / REVISITED_PER_ROUND) {
      position = deferred - 1;
      deferred = Long.MAX_VALUE;
      skipped = 0;
      revisitedRound = round;
      revisitRounds = Math.min(2 * revisitRounds, REVISIT_ROUNDS_MAX);
    }
    return position;
  }

  /**
   * Records the result of a selection; {@code execution} is {@code null} if it had no candidates.
   */
  void end(Selection selection, @Nullable Execution execution, long round) {
    int removed = execution == null ? 0 : execution.cutCommits + execution.evicted.size();
    boolean isBlocked = execution != null && execution.isBlocked;
    position =
        execution == null ? selection.end : Math.min(selection.end, execution.repeatFrom - 1);
    deferred = Math.min(deferred, selection.deferred);
    skipped += deferred <= position && !isBlocked ? selection.examined - removed : 0;
    boolean isIdle = selection.isAtEnd && position == selection.end;
    isAtEnd =
        isIdle || isBlocked || (execution != null && execution.freedBytes >= selection.excess / 2);
    if (removed > 0) {
      revisitRounds = Retention.ROUNDS_PER_SECOND;
    }
    blockedRounds =
        !isBlocked ? 0 : removed > 0 ? 1 : Math.min(blockedRounds + 1, BLOCKED_ROUNDS_MAX);
    nextRound = round + (isIdle ? Retention.ROUNDS_PER_SECOND : blockedRounds);
  }
}
