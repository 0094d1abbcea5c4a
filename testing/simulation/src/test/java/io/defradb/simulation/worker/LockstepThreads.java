package io.defradb.simulation.worker;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the background threads of the tasks one at a time, and only while the test's thread waits.
 */
final class LockstepThreads {
  private final Map<Thread, Turns> threads = new LinkedHashMap<>();
  private final Semaphore paused = new Semaphore(0);
  private @Nullable Turns running;

  private static final class Turns {
    final Semaphore resumed = new Semaphore(0);
    BooleanSupplier isReady = () -> true;
    boolean isInterrupted;
  }

  void start(Thread thread) {
    var turns = new Turns();
    threads.put(thread, turns);
    Runnable work = thread;
    var carrier =
        new Thread(
            () -> {
              turns.resumed.acquireUninterruptibly();
              try {
                work.run();
              } finally {
                threads.remove(thread);
                paused.release();
              }
            },
            thread.getName());
    carrier.setDaemon(true);
    carrier.start();
  }

  void interrupt(Thread thread) {
    Turns turns = threads.get(thread);
    if (turns != null) {
      turns.isInterrupted = true;
    }
  }

  /** Lets each thread that can continue run until its next wait. */
  void runReady() {
    List.copyOf(threads.keySet()).forEach(this::runIfReady);
  }

  void runIfReady(Thread thread) {
    Turns turns = threads.get(thread);
    if (turns != null && (turns.isInterrupted || turns.isReady.getAsBoolean())) {
      running = turns;
      turns.resumed.release();
      paused.acquireUninterruptibly();
      running = null;
    }
  }

  boolean isBackground() {
    return running != null;
  }

  /** Returns control from a background thread to the test's thread. */
  void pauseUntil(BooleanSupplier isReady) throws InterruptedException {
    Turns own = Objects.requireNonNull(running);
    if (!own.isInterrupted) {
      own.isReady = isReady;
      paused.release();
      own.resumed.acquireUninterruptibly();
    }
    if (own.isInterrupted) {
      throw new InterruptedException();
    }
  }
}
