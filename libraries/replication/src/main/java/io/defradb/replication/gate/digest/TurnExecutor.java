package io.defradb.replication.gate.digest;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the long scans that hash collections for comparison with peers, one at a time in round-robin
 * slices, so that a large collection does not block the others. An unfinished task continues after
 * all waiting ones. The tasks never occupy more than one worker, and never run at the same time.
 */
final class TurnExecutor {
  private static final int WAITING_MAX = 1024;

  private final Executor workers;
  private final Queue<Task> waiting = new ArrayDeque<>();
  private boolean isRunning;

  /** A task that is divided into turns. */
  @FunctionalInterface
  interface Task {
    /** Runs one turn and returns whether the task is done. Never fails. */
    boolean runTurn();
  }

  TurnExecutor(Executor workers) {
    this.workers = workers;
  }

  /** Adds a task. Throws RejectedExecutionException if too many are waiting. */
  void execute(Task task) {
    synchronized (this) {
      if (waiting.size() >= WAITING_MAX) {
        throw new RejectedExecutionException("too many tasks are waiting");
      }
      waiting.add(task);
      if (isRunning) {
        return;
      }
      isRunning = true;
    }
    try {
      workers.execute(this::runAll);
    } catch (RejectedExecutionException full) {
      synchronized (this) {
        isRunning = false;
        waiting.remove(task);
      }
      throw full;
    }
  }

  private void runAll() {
    Task unfinished = null;
    for (Task next = next(null); next != null; next = next(unfinished)) {
      unfinished = next.runTurn() ? null : next;
    }
  }

  private synchronized @Nullable Task next(@Nullable Task unfinished) {
    if (unfinished != null) {
      waiting.add(unfinished);
    }
    Task next = waiting.poll();
    isRunning = next != null;
    return next;
  }
}
