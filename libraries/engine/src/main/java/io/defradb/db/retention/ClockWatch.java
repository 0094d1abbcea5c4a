package io.defradb.db.retention;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Notices when the clock of a running node jumps ahead, so that documents are not removed for an
 * age that they do not have. It must be read in every round of retention. Thread-safe.
 */
final class ClockWatch {
  /** Rounds are seconds apart, so a longer time between two readings is a jump. */
  private static final Duration STEP_MAX = Duration.ofMinutes(5);

  /** Jumps up to this fraction of an age are tolerated, because a paused machine jumps too. */
  private static final int TOLERATED_FRACTION = 20;

  private final InstantSource clock;
  private Instant last;
  private Duration ahead = Duration.ZERO;

  ClockWatch(InstantSource clock) {
    this.clock = clock;
    this.last = clock.instant();
  }

  /** Reads the clock, and returns the sum of its jumps since the start. */
  synchronized Duration read() {
    Instant now = clock.instant();
    Duration step = Duration.between(last, now);
    if (step.abs().compareTo(STEP_MAX) > 0) {
      ahead = ahead.plus(step);
    }
    last = now;
    return ahead;
  }

  /** Returns why the clock cannot tell whether documents have reached an age. */
  Optional<String> doubt(Duration age) {
    return read().compareTo(age.dividedBy(TOLERATED_FRACTION).plus(STEP_MAX)) > 0
        ? Optional.of(
            "no document expires, because the clock has jumped ahead. Correct the clock, or restart the node if it is right")
        : Optional.empty();
  }
}
