package io.defradb.db.retention;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices when the clock jumps ahead, so that documents are not removed for an age that they do not
 * have. It must be read in every round of retention. Thread-safe.
 */
final class ClockWatch {
  static final String CAUSE =
      "no document expires, because the clock has jumped ahead, or the node was stopped for long. Correct the clock. If it is right, restart the node after its next write";

  /** Rounds are seconds apart, so a longer time between two readings is a jump. */
  private static final Duration STEP_MAX = Duration.ofMinutes(5);

  /** A longer time between the last write and the start counts as a jump, for this long. */
  private static final Duration STOP_MAX = Duration.ofDays(1);

  /** Jumps up to this fraction of an age are tolerated, because a paused machine jumps too. */
  private static final int TOLERATED_FRACTION = 20;

  private final InstantSource clock;
  private final Instant start;
  private final Supplier<Optional<Instant>> lastWrite;
  private Instant last;
  private Duration jumps = Duration.ZERO;
  private boolean hasHeldBack;

  /** The part of {@link #jumps} that may have been a stop; {@code null} until it is needed. */
  private @Nullable Duration stop;

  private Duration running = Duration.ZERO;

  /** {@code lastWrite} reads the time of the last write before this start. */
  ClockWatch(InstantSource clock, Supplier<Optional<Instant>> lastWrite) {
    this.clock = clock;
    this.lastWrite = lastWrite;
    this.start = clock.instant();
    this.last = start;
  }

  synchronized void read() {
    Instant now = clock.instant();
    Duration step = Duration.between(last, now);
    if (step.abs().compareTo(STEP_MAX) > 0) {
      jumps = jumps.plus(step);
    } else {
      running = running.plus(step);
    }
    last = now;
  }

  /** Returns whether documents must stay although the clock says that they have reached an age. */
  synchronized boolean holdsBack(Duration age) {
    boolean isAhead = isAhead(age);
    hasHeldBack |= isAhead;
    return isAhead;
  }

  /** Returns whether documents are being held back. */
  synchronized boolean isHoldingBack(Duration age) {
    return hasHeldBack && isAhead(age);
  }

  private boolean isAhead(Duration age) {
    read();
    if (stop == null) {
      stop =
          lastWrite
              .get()
              .map(time -> Duration.between(time, start))
              .filter(it -> it.abs().compareTo(STOP_MAX) > 0)
              .orElse(Duration.ZERO);
      jumps = jumps.plus(stop);
    }
    if (running.compareTo(STOP_MAX) > 0 && stop.compareTo(Duration.ZERO) > 0) {
      // A correction may have taken the stop back already.
      jumps = jumps.compareTo(stop) > 0 ? jumps.minus(stop) : Duration.ZERO;
      stop = Duration.ZERO;
    }
    return jumps.compareTo(age.dividedBy(TOLERATED_FRACTION).plus(STEP_MAX)) > 0;
  }
}
