package io.defradb.cli.start;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Interrupts the thread that runs a node at the first signal that asks the process to stop. A
 * shutdown hook would run only after Java has searched for a logger and started further threads, a
 * tenth of a stop.
 */
final class StopSignals {
  /** The time that a start may go on after a signal, so that the node can be closed. */
  private static final long START_SECONDS_MAX = 2;

  /** Shells add this to the number of the signal that has ended a process. */
  private static final int SIGNAL_EXIT_CODE = 128;

  private final Thread thread = Thread.currentThread();
  private final CountDownLatch started = new CountDownLatch(1);
  private final AtomicBoolean hasArrived = new AtomicBoolean();

  private StopSignals() {}

  /**
   * Replaces Java's handlers, before the calling thread starts a node. A signal that the process
   * ignores, as under nohup, stays ignored.
   */
  static StopSignals handle() {
    var signals = new StopSignals();
    for (String name : List.of("TERM", "INT", "HUP")) {
      try {
        sun.misc.Signal.handle( // Javadoc would warn about an import
            new sun.misc.Signal(name), signal -> signals.arrive(signal.getNumber()));
      } catch (IllegalArgumentException unavailable) {
        // Windows has no HUP, and -Xrs leaves all signals to the system.
      }
    }
    return signals;
  }

  private void arrive(int number) {
    if (hasArrived.getAndSet(true)) {
      return;
    }
    if (awaitStart()) {
      thread.interrupt();
    } else {
      Runtime.getRuntime().halt(SIGNAL_EXIT_CODE + number);
    }
  }

  private boolean awaitStart() {
    try {
      return started.await(START_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Reports that the node has started, so that the thread may be interrupted. */
  void started() {
    started.countDown();
  }

  boolean hasArrived() {
    return hasArrived.get();
  }
}
