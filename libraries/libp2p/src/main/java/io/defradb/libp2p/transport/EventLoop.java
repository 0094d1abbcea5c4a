package io.defradb.libp2p.transport;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * A single-threaded executor with timers, on which the libp2p stack runs its tasks in the order of
 * submission. State that only tasks of one loop use needs no lock. Tasks must not block. In a
 * simulation all loops are one, and time advances only when no task is due.
 */
public interface EventLoop extends Executor {
  /** A scheduled task. */
  interface Timer {
    /** Cancels the task. No effect if it has started. */
    void cancel();
  }

  /** Runs {@code task} on the loop, after the tasks already queued. Thread-safe. */
  @Override
  void execute(Runnable task);

  /** Runs {@code task} on the loop after {@code delay}. Thread-safe. */
  Timer schedule(Duration delay, Runnable task);

  /** Returns whether the caller runs on this loop. */
  boolean isInside();

  /** Returns a monotonic time; only differences are meaningful. */
  long nanoTime();

  /** Runs {@code task} immediately if called on this loop, otherwise like {@link #execute}. */
  default void run(Runnable task) {
    if (isInside()) {
      task.run();
    } else {
      execute(task);
    }
  }
}
