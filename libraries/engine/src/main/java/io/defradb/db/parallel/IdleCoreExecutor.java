package io.defradb.db.parallel;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs parts of a document write, such as signing its blocks, and parts of a long scan in parallel
 * on idle CPU cores. If all cores are busy, no other thread is woken, because that would only cost
 * time. Thread-safe.
 */
public final class IdleCoreExecutor {
  /** Runs everything on the calling thread. */
  public static final IdleCoreExecutor NONE = new IdleCoreExecutor(Runnable::run, 1);

  private final Executor executor;
  private final int cores;
  private final Semaphore scans;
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
    this.scans = new Semaphore(cores / 2);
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
  public <T> List<T> share(ParallelTask<T> work) {
    if (working.get() < cores) {
      executor.execute(() -> busy(work));
    }
    return work.finish();
  }

  /**
   * Admits a scan that reads ahead, of which there is one for two cores. {@link #release} must
   * follow.
   */
  public boolean reserve() {
    return scans.tryAcquire();
  }

  public void release() {
    scans.release();
  }

  /** Has another thread run a part of an admitted scan, unless writes need the cores by then. */
  public void offer(Runnable part) {
    executor.execute(() -> {
      if (working.get() < cores - 1) {
        part.run();
      }
    });
  }
}
