package io.defradb.replication.gate.digest;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the long scans that hash collections for comparison with peers, one at a time in round-robin
 * slices, so that a large collection does not block the others. An unfinished task continues after
 * all waiting ones. The tasks never occupy more than one worker, and never run at the same time.
 *
 * <p>Only a few tasks take turns. Further ones that need more than one turn wait until one of them
 * has finished, so that the scans for many peers end one after the other, and not all at the end.
 */
final class TurnExecutor {
  private static final int WAITING_MAX = 1024;
  private static final int LONG_MAX = 4;

  private final Executor workers;
  private final Queue<Task> waiting = new ArrayDeque<>();

  /** The tasks that have needed more than one turn, and take further turns. */
  private final Set<Task> continuing = new HashSet<>();

  /** The other tasks that have needed more than one turn. */
  private final Queue<Task> postponed = new ArrayDeque<>();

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
      if (waiting.size() + postponed.size() >= WAITING_MAX) {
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
    for (Task task = next(); task != null; task = next()) {
      boolean isDone = task.runTurn();
      ended(task, isDone);
      if (!isDone && handOver()) {
        return;
      }
    }
  }

  /** Continues in a new task of the workers, so that their budget applies to each turn. */
  private boolean handOver() {
    try {
      workers.execute(this::runAll);
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }

  private synchronized void ended(Task task, boolean isDone) {
    if (isDone) {
      continuing.remove(task);
    } else if (continuing.contains(task)) {
      waiting.add(task);
    } else {
      postponed.add(task);
    }
    if (continuing.size() < LONG_MAX && !postponed.isEmpty()) {
      Task admitted = postponed.remove();
      continuing.add(admitted);
      waiting.add(admitted);
    }
  }

  private synchronized @Nullable Task next() {
    Task next = waiting.poll();
    isRunning = next != null;
    return next;
  }
}
