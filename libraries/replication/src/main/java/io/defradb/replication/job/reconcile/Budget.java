package io.defradb.replication.job.reconcile;

import java.time.Duration;

/**
 * What the questions to a peer have cost. It outlasts the peer's connections, so a link that keeps
 * breaking causes no further checks. Times are nanoseconds on the event loop's clock.
 *
 * @param scanTime the time for which the last check has read documents
 * @param burden the additional pause that the last check has earned
 * @param checkDue when the next check is planned
 * @param conflictsFrom when a conflict may bring a check forward again
 * @param postponements how often the current check has waited for a backlog
 * @param fruitless the head exchanges in a row that have found differences and fetched nothing
 */
record Budget(
    Duration scanTime,
    Duration burden,
    long checkDue,
    long conflictsFrom,
    int postponements,
    int fruitless) {
  /** A check may scan for this long and name this many documents without delaying the next one. */
  private static final Duration FREE_TIME = Duration.ofSeconds(5);

  private static final int FREE_DOCUMENTS = 500;

  /** Limits the checks of 1,000 devices to about a tenth of one core of their hub. */
  private static final int PAUSE_PER_TIME = 10_000;

  /** Naming a document takes about 60 bytes, so checks add under 2 kB per hour to a link. */
  private static final Duration PAUSE_PER_DOCUMENT = Duration.ofMinutes(2);

  private static final Duration BURDEN_MAX = Duration.ofDays(7);

  static Budget unused(long now) {
    return new Budget(Duration.ZERO, Duration.ZERO, now, now, 0, 0);
  }

  /** Counts the shorter of the last two scans, because a single slow scan may be a stalled link. */
  Budget charged(Duration time, long namedDocuments) {
    long seconds = Math.max(0, min(scanTime, time).minus(FREE_TIME).toSeconds());
    Duration earned =
        Duration.ofSeconds(seconds * PAUSE_PER_TIME)
            .plus(PAUSE_PER_DOCUMENT.multipliedBy(Math.max(0, namedDocuments - FREE_DOCUMENTS)));
    return new Budget(
        time, min(BURDEN_MAX, earned), checkDue, conflictsFrom, postponements, fruitless);
  }

  Budget withCheckDue(long nanos) {
    return new Budget(scanTime, burden, nanos, conflictsFrom, postponements, fruitless);
  }

  Budget withConflictsFrom(long nanos) {
    return new Budget(scanTime, burden, checkDue, nanos, postponements, fruitless);
  }

  Budget withPostponements(int count) {
    return new Budget(scanTime, burden, checkDue, conflictsFrom, count, fruitless);
  }

  Budget withFruitless(int count) {
    return new Budget(scanTime, burden, checkDue, conflictsFrom, postponements, count);
  }

  static Duration min(Duration first, Duration second) {
    return first.compareTo(second) <= 0 ? first : second;
  }
}
