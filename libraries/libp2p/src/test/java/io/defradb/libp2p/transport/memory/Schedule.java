package io.defradb.libp2p.transport.memory;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * A deterministic event loop with a simulated clock, which runs the tasks and timers of libp2p
 * hosts in in-memory network tests. Tasks run in the order of their time, and those with equal
 * times in the order of submission. The clock jumps to the time of the next task. All tasks run on
 * the thread that calls {@link #runFor} or {@link #runUntil}; no other thread may use the
 * simulation meanwhile.
 */
public final class Schedule implements EventLoop {
  private static final int TASKS_MAX = 10_000_000;

  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private final TaskFailures failures = new TaskFailures(Loggers.get("net"));
  private long nowNanos;
  private long count;
  private boolean isRunning;

  /** A scheduled task; {@code order} breaks ties. */
  private static final class Task implements Comparable<Task>, Timer {
    private final long atNanos;
    private final long order;
    private final Runnable work;
    private boolean isCancelled;

    Task(long atNanos, long order, Runnable work) {
      this.atNanos = atNanos;
      this.order = order;
      this.work = work;
    }

    @Override
    public void cancel() {
      isCancelled = true;
    }

    @Override
    public int compareTo(Task other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  @Override
  public void execute(Runnable task) {
    at(nowNanos, task);
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    return at(nowNanos + delay.toNanos(), task);
  }

  private Timer at(long nanos, Runnable work) {
    if (tasks.size() >= TASKS_MAX) {
      throw new IllegalStateException("too many pending tasks in the simulation");
    }
    var task = new Task(nanos, count++, work);
    tasks.add(task);
    return task;
  }

  @Override
  public TaskFailures taskFailures() {
    return failures;
  }

  /** Returns true whenever tasks are running. */
  @Override
  public boolean isInside() {
    return isRunning;
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  /** Advances the time by {@code span}, running all tasks due. */
  public void runFor(Duration span) {
    long end = nowNanos + span.toNanos();
    while (!tasks.isEmpty() && tasks.peek().atNanos <= end) {
      step();
    }
    nowNanos = end;
  }

  /** Runs tasks until the condition holds, for at most {@code span}. Returns whether it holds. */
  public boolean runUntil(BooleanSupplier isSo, Duration span) {
    long end = nowNanos + span.toNanos();
    while (!isSo.getAsBoolean()) {
      if (tasks.isEmpty() || tasks.peek().atNanos > end) {
        nowNanos = end;
        return false;
      }
      step();
    }
    return true;
  }

  private void step() {
    Task task = tasks.remove();
    if (task.isCancelled) {
      return;
    }
    nowNanos = Math.max(nowNanos, task.atNanos);
    isRunning = true;
    try {
      task.work.run();
    } finally {
      isRunning = false;
    }
  }
}
