package io.defradb.db.retention;

import io.defradb.db.retention.keeper.ConfirmationRequest;
import org.jspecify.annotations.Nullable;

/**
 * The position of one rule in the log. It returns to the entries that had to wait, but spends only
 * a small share of the time on them. Not thread-safe.
 */
final class LogPass {
  private static final int BLOCKED_ROUNDS_MAX = 3 * Retention.ROUNDS_PER_SECOND;
  private static final int FAILED_ROUNDS_MAX = 15 * Retention.ROUNDS_PER_SECOND;
  private static final int REVISIT_ROUNDS_MAX = 60 * Retention.ROUNDS_PER_SECOND;
  private static final int REVISITED_PER_ROUND = 5_000 / Retention.ROUNDS_PER_SECOND;
  private static final int BATCH_MIN = 32;

  private int batch = ConfirmationRequest.CLAIMS_MAX;
  private long position;
  private long deferred = Long.MAX_VALUE;
  private long nextRound;
  private int blockedRounds;
  private int failedRounds;
  private long revisitedRound;
  private int revisitRounds = Retention.ROUNDS_PER_SECOND;
  private long skipped;
  private boolean isAtEnd;

  boolean isDue(long round) {
    return round >= nextRound;
  }

  long position() {
    return position;
  }

  /**
   * Returns the number of entries to select next. It is small after a selection that had to wait,
   * because later entries wait for the same reason, and grows with each selection that did not.
   */
  int batch() {
    return batch;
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
    // A cut waits for the newest state of its own document, which says nothing about later entries.
    boolean hasCuts = selection.candidates.values().stream().anyMatch(each -> each.isCut);
    batch = isBlocked && !hasCuts ? BATCH_MIN : Math.min(4 * batch, ConfirmationRequest.CLAIMS_MAX);
    blockedRounds = isBlocked ? pauseAfterBlock(selection.rule, removed) : 0;
    failedRounds = 0;
    nextRound = round + (isIdle ? Retention.ROUNDS_PER_SECOND : blockedRounds);
  }

  /**
   * Delays the repetition of a selection that could not be stored, as it asks the keepers again.
   */
  void fail(long round) {
    batch = BATCH_MIN;
    failedRounds = Math.min(2 * failedRounds + 1, FAILED_ROUNDS_MAX);
    nextRound = round + failedRounds;
  }

  /**
   * A handover frees no space, so it can wait for a larger batch and save the keeper a disk sync.
   */
  private int pauseAfterBlock(Rule rule, int removed) {
    if (rule.isInAdvance()) {
      return BLOCKED_ROUNDS_MAX;
    }
    return removed > 0 ? 1 : Math.min(blockedRounds + 1, BLOCKED_ROUNDS_MAX);
  }
}
