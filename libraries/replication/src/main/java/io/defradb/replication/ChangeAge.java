package io.defradb.replication;

import java.time.Duration;
import java.time.Instant;

/** Says for how long a change in this node's log has waited. */
public final class ChangeAge {
  /** A change that has waited for longer is overdue. */
  public static final Duration OVERDUE = Duration.ofMinutes(1);

  private static final Duration UNKNOWN = OVERDUE.plusSeconds(1);

  private ChangeAge() {}

  /**
   * Returns the age of a change. A change that lies far in the future was made before the clock was
   * set back. It can have any age, so it counts as overdue.
   */
  public static Duration of(Instant made, Instant now) {
    Duration age = Duration.between(made, now);
    if (age.negated().compareTo(OVERDUE) > 0) {
      return UNKNOWN;
    }
    return age.isNegative() ? Duration.ZERO : age;
  }
}
