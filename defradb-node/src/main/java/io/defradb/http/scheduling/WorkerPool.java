package io.defradb.http.scheduling;

import io.defradb.logging.TaskFailures;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The thread pool that runs HTTP endpoints: a fixed number of threads, plus one for each
 * long-running query. If other long work, such as mutations, holds all of them, a waiting task gets
 * an additional thread after a while. Safe for use by many threads.
 */
@SuppressWarnings("FutureReturnValueIgnored") // scheduled tasks do not throw
public final class WorkerPool {
  /** The time that a task may wait before a thread is added. */
  private static final long CHECK_PAUSE_MILLIS = 500;

  private static final long FURTHER_THREAD_MILLIS = 10_000;

  private final ThreadPoolExecutor executor;
  private final TaskQueue queue;
  private final ScheduledExecutorService clock;
  private final boolean canGrow;
  private final TaskFailures failures;
  private final AtomicBoolean isWatched = new AtomicBoolean();

  /**
   * @param waitingMax tasks that may wait
   * @param canGrow whether threads may be added temporarily
   * @param clock runs short tasks
   */
  public WorkerPool(
      int threads,
      int waitingMax,
      boolean canGrow,
      ThreadFactory factory,
      ScheduledExecutorService clock,
      TaskFailures failures) {
    this.failures = failures;
    this.clock = clock;
    this.canGrow = canGrow;
    this.queue = new TaskQueue(waitingMax, this::watch);
    this.executor = new ThreadPoolExecutor(threads, threads, 60, TimeUnit.SECONDS, queue, factory);
    this.executor.allowCoreThreadTimeOut(true);
  }

  public ExecutorService executor() {
    return executor;
  }

  /** Allows a further thread while a task holds its own for long. */
  void addThread() {
    resize(1);
    startThread();
  }

  /** Withdraws the further thread when the long task has ended. */
  void removeThread() {
    resize(-1);
  }

  private synchronized void resize(int change) {
    executor.setMaximumPoolSize(executor.getMaximumPoolSize() + change);
  }

  private void startThread() {
    if (!queue.isEmpty() && executor.getPoolSize() < executor.getMaximumPoolSize()) {
      Workers.offer(executor, TaskQueue.NEW_THREAD);
    }
  }

  private void watch() {
    startThread();
    if (canGrow && !isWatched.get() && isWatched.compareAndSet(false, true)) {
      scheduleCheck();
    }
  }

  private void scheduleCheck() {
    long taken = queue.taken();
    clock.schedule(() -> check(taken), CHECK_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void check(long takenBefore) {
    if (!queue.isEmpty()) {
      if (queue.taken() == takenBefore) {
        failures.run("Adding an HTTP worker", this::addThread);
        clock.schedule(this::removeThread, FURTHER_THREAD_MILLIS, TimeUnit.MILLISECONDS);
      }
      scheduleCheck();
      return;
    }
    isWatched.set(false);
    if (!queue.isEmpty()) { // the task arrived before the flag was reset
      watch();
    }
  }
}
