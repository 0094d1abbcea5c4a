package io.defradb.db.write;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs parts of a document write, such as signing its blocks, in parallel on idle CPU cores. If all
 * cores are busy, no other thread is woken, because that would only cost time. Thread-safe.
 */
public final class IdleCoreExecutor {
  /** Runs everything on the calling thread. */
  public static final IdleCoreExecutor NONE = new IdleCoreExecutor(Runnable::run, 1);

  private final Executor executor;
  private final int cores;
  private final AtomicInteger working = new AtomicInteger();

  /**
   * Uses the idle cores of an executor.
   *
   * @param executor runs tasks on other threads, at any time or never
   * @param cores maximum number of threads that work at the same time, including the callers
   */
  public IdleCoreExecutor(Executor executor, int cores) {
    this.executor = executor;
    this.cores = cores;
  }

  /**
   * Runs a task that keeps its core busy throughout. Other threads are not woken while every core
   * has such a task. Calls must not be nested.
   */
  public void busy(Runnable task) {
    working.incrementAndGet();
    try {
      task.run();
    } finally {
      working.decrementAndGet();
    }
  }

  /**
   * Does the work on this thread, which must be {@link #busy}, and on one more thread if a core is
   * idle.
   */
  <T> List<T> share(ParallelTask<T> work) {
    if (working.get() < cores) {
      executor.execute(() -> busy(work));
    }
    return work.finish();
  }
}
