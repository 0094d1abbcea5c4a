package io.defradb.cli.start;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Interrupts a thread at the first signal that asks the process to stop. A shutdown hook would run
 * only after Java has searched for a logger and started further threads, a tenth of a stop.
 */
final class StopSignals {
  private final AtomicBoolean hasArrived = new AtomicBoolean();

  /** Replaces Java's handlers. A signal that the process ignores, as under nohup, stays ignored. */
  void interrupt(Thread thread) {
    for (String name : List.of("TERM", "INT", "HUP")) {
      try {
        sun.misc.Signal.handle( // Javadoc would warn about an import
            new sun.misc.Signal(name),
            signal -> {
              if (!hasArrived.getAndSet(true)) {
                thread.interrupt();
              }
            });
      } catch (IllegalArgumentException unavailable) {
        // Windows has no HUP, and -Xrs leaves all signals to the system.
      }
    }
  }

  boolean hasArrived() {
    return hasArrived.get();
  }
}
