package io.defradb.schedule;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides when a {@link Task} runs. It has no thread, timer or clock: the caller passes the time,
 * in nanoseconds since any earlier moment. Not thread-safe.
 */
final class TaskState {
  static final long NEVER = Long.MAX_VALUE;

  /**
   * The part of a backoff that a new connection does not end, after runs that have reached the peer
   * and failed. A document that breaks the connection would otherwise cause traffic without end.
   */
  private static final Backoff AFTER_CONNECTION =
      Backoff.intervals(Stream.of(0, 2, 10, 30, 120, 300).map(Duration::ofSeconds).toList());

  private static final long SLOW_FAILURE_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

  private enum Phase {
    WAITING,
    RUNNING,
    CLOSED
  }

  private final Backoff backoff;
  private final RandomGenerator random;
  private Phase phase = Phase.WAITING;
  private long requested = NEVER;
  private long requestedUrgently = NEVER;
  private long backoffEnd;
  private long backoffEndIfConnected;
  private int failedRuns;
  private int failedDials;

  TaskState(Backoff backoff, RandomGenerator random) {
    this.backoff = backoff;
    this.random = random;
  }

  void request(long time) {
    requested = Math.min(requested, time);
  }

  void requestUrgently(long time) {
    requestedUrgently = Math.min(requestedUrgently, time);
  }

  void connected(long now) {
    failedDials = 0;
    backoffEnd = Math.min(backoffEnd, backoffEndIfConnected);
    request(now);
  }

  void resetBackoff() {
    failedRuns = 0;
    failedDials = 0;
    backoffEnd = 0;
    backoffEndIfConnected = 0;
  }

  /** Returns the time of the next run; {@link #NEVER} while none is requested or one is running. */
  long due() {
    return phase == Phase.WAITING
        ? Math.min(requestedUrgently, Math.max(requested, backoffEnd))
        : NEVER;
  }

  /** Starts a run if one is due. It serves all earlier requests. */
  boolean tryStart(long now) {
    if (due() > now) {
      return false;
    }
    phase = Phase.RUNNING;
    requested = NEVER;
    requestedUrgently = NEVER;
    return true;
  }

  void finish(long now, Outcome outcome) {
    phase = isClosed() ? Phase.CLOSED : Phase.WAITING;
    switch (outcome) {
      case Outcome.Failed failed -> backOff(now, failed);
      case Outcome.Repeat(var delay) -> {
        resetBackoff();
        request(now + delay.toNanos());
      }
      case Outcome.Pause(var length) -> {
        resetBackoff();
        backoffEnd = now + length.toNanos();
      }
      case Outcome.Step.CONTINUE -> request(now);
      case Outcome.Step.WAIT -> {}
    }
  }

  private void backOff(long now, Outcome.Failed failed) {
    long delay = backoff.delay(failures(), random).toNanos();
    long rest = delay - failed.elapsed().toNanos();
    backoffEnd = now + Math.max(rest, Math.min(delay, SLOW_FAILURE_DELAY_NANOS));
    if (failed.cause() instanceof DefraException known
        && known.code() == ErrorCode.PEER_UNREACHABLE) {
      failedDials++;
    } else {
      backoffEndIfConnected = now + AFTER_CONNECTION.delay(failedRuns++, random).toNanos();
    }
    request(backoffEnd);
  }

  /** Returns the number of failures in a row, without failed dials before the last connection. */
  int failures() {
    return failedRuns + failedDials;
  }

  boolean isBackingOff(long now) {
    return now < backoffEnd;
  }

  boolean isIdle() {
    return phase == Phase.WAITING && due() == NEVER;
  }

  void close() {
    phase = Phase.CLOSED;
  }

  boolean isClosed() {
    return phase == Phase.CLOSED;
  }
}
