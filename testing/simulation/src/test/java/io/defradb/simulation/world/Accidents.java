package io.defradb.simulation.world;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts the accidents of a run. Stops and outages of links are ordinary, and do not count. */
public final class Accidents {
  private final Supplier<Duration> clock;
  private int count;
  private @Nullable Duration onlyOneFrom;

  Accidents(Supplier<Duration> clock) {
    this.clock = clock;
  }

  /** Allows a single accident, which happens no earlier than the given time. */
  public void allowOneFrom(Duration time) {
    onlyOneFrom = time;
  }

  /** Counts an accident, and returns false instead if it must not happen. */
  public boolean add() {
    if (onlyOneFrom != null && (count > 0 || clock.get().compareTo(onlyOneFrom) < 0)) {
      return false;
    }
    count++;
    return true;
  }

  public int count() {
    return count;
  }
}
