package io.defradb.libp2p.transport;

import io.defradb.api.PublicApi;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * A single-threaded executor with timers, on which the libp2p stack runs its tasks in the order of
 * submission. State that only tasks of one loop use needs no lock. Tasks must not block. In a
 * simulation all loops are one, and time advances only when no task is due.
 */
@PublicApi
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

  /**
   * Schedules one run of a recurring task, whose last action is to schedule the next run. A run
   * that throws is counted in {@link #taskFailures} and repeated after the delay, or after a second
   * if the delay is shorter. The loop of a simulation throws instead, so that its test fails.
   *
   * @param name the constant name of the task for {@link TaskFailures}
   */
  default Timer scheduleRecurring(String name, Duration delay, Runnable task) {
    return schedule(delay, task);
  }

  /**
   * Returns the failures of the background tasks of this loop's host. By default, a loop logs
   * failures but keeps no count.
   */
  default TaskFailures taskFailures() {
    return new TaskFailures(Loggers.get("net"));
  }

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
