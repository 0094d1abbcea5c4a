package io.defradb.fleet.peer;

import java.time.Duration;

/**
 * Finds out whether a member's reports wait behind the data of its connection. A report does not
 * show how long it has waited, so the hub times a request of its own, whose response takes the same
 * way. It sends none while the connection is idle. Thread-safe.
 */
final class CongestionWatch {
  /** A connection that has moved no data for this long has no queue. */
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** This time and {@link #RESPONSE_TIME} together are shorter than a change may wait. */
  private static final Duration INTERVAL = Duration.ofSeconds(35);

  private static final Duration RESPONSE_TIME = Duration.ofSeconds(10);

  private final Session session;

  /** When the connection was last idle, or the last request began. */
  private long startNanos;

  /** The number of the request that is being timed; 0 = none. */
  private long request;

  private boolean isLate;
  private volatile boolean isCongested;

  CongestionWatch(Session session, long nowNanos) {
    this.session = session;
    this.startNanos = nowNanos;
  }

  /** Returns whether the last response was late, or the next one is. Does not block. */
  boolean isCongested() {
    return isCongested;
  }

  /**
   * Makes the session need a request if one is due, and returns whether {@link #isCongested} has
   * changed. Call it every few seconds.
   */
  synchronized boolean poll(long nowNanos) {
    boolean wasCongested = isCongested;
    long elapsedNanos = nowNanos - startNanos;
    if (request != 0 && session.hasResponded(request)) {
      request = 0;
      isCongested = isLate;
    }
    if (request != 0) {
      isLate = elapsedNanos >= RESPONSE_TIME.toNanos();
      isCongested = isCongested || isLate;
    } else if (!isCongested && session.connection.sinceProgress().compareTo(IDLE) >= 0) {
      startNanos = nowNanos;
    } else if (isCongested || elapsedNanos >= INTERVAL.toNanos()) {
      request = session.needRequest();
      startNanos = nowNanos;
      isLate = false;
    }
    return isCongested != wasCongested;
  }
}
