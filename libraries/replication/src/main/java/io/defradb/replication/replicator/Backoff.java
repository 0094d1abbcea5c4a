package io.defradb.replication.replicator;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the pause after failed attempts to push to a peer. A new connection ends the pause if the
 * peer was only unreachable. After attempts that reached the peer and failed, it shortens the pause
 * to a minimum that grows, too. Otherwise a document that breaks the connection, or a link that
 * comes and goes, would cause traffic without end. Not thread-safe.
 */
final class Backoff {
  private static final List<Duration> PAUSES_MIN =
      List.of(
          Duration.ZERO,
          Duration.ofSeconds(2),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          Duration.ofMinutes(2),
          Duration.ofMinutes(5));

  private final LongSupplier nanoTime;
  private int failedPushes;
  private int failedDials;
  private long endNanos;
  private long earliestEndNanos;

  Backoff(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    reset();
  }

  /** Returns the number of failures in a row, without failed dials before the last connection. */
  int failures() {
    return failedPushes + failedDials;
  }

  /** Begins a pause after a failed attempt. */
  void failed(Duration pause, @Nullable Throwable failure) {
    long now = nanoTime.getAsLong();
    endNanos = now + pause.toNanos();
    if (failure instanceof DefraException known && known.code() == ErrorCode.PEER_UNREACHABLE) {
      failedDials++;
    } else {
      earliestEndNanos =
          now + PAUSES_MIN.get(Math.min(failedPushes, PAUSES_MIN.size() - 1)).toNanos();
      failedPushes++;
    }
  }

  /** Shortens the pause, because the peer has connected. */
  void connected() {
    failedDials = 0;
    if (earliestEndNanos - endNanos < 0) {
      endNanos = earliestEndNanos;
    }
  }

  /** Ends the pause and forgets the failures. */
  void reset() {
    failedPushes = 0;
    failedDials = 0;
    endNanos = nanoTime.getAsLong();
    earliestEndNanos = endNanos;
  }

  /** Returns the rest of the pause, zero if there is none. */
  Duration left() {
    return Duration.ofNanos(Math.max(0, endNanos - nanoTime.getAsLong()));
  }
}
