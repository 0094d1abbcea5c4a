package io.defradb.schedule;

import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Runs tasks on the workers, one at a time and in order. State that only these tasks use needs no
 * lock, and they may use the store. The queue has no limit, so callers keep a bounded number of
 * operations open. Thread-safe.
 */
public final class SerialTasks implements Executor, AutoCloseable {

  final Scheduler scheduler;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final Task task;

  /** Creates an empty queue. */
  public SerialTasks(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.task =
        scheduler.task("A step of a link to a peer", Backoff.of(Duration.ZERO), this::runNext);
  }

  @Override
  public void execute(Runnable step) {
    if (!task.isClosed()) {
      waiting.add(step);
      task.request();
    }
  }

  /** Creates a task like {@link Scheduler#task} whose job starts in this queue. */
  public Task task(String name, Backoff backoff, Task.Job job) {
    return new Task(
        scheduler, this, backoff, job, outcome -> scheduler.report(name, null, outcome));
  }

  private CompletionStage<Outcome> runNext() {
    Optional.ofNullable(waiting.poll()).ifPresent(Runnable::run);
    return (waiting.isEmpty() ? Outcome.DONE : Outcome.AGAIN).now();
  }

  /** Discards the waiting and all later tasks. Does not wait for the running task. */
  @Override
  public void close() {
    task.close();
    waiting.clear();
  }
}
