package io.defradb.http.scheduling;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The bounded task queue of the HTTP worker pool, which hands each task to the most recently idle
 * thread because its CPU caches are warm. The JDK's queues rotate through all threads ({@code
 * docs/decisions}, 0023). Without an idle thread, tasks wait in the order of arrival. {@link
 * #NEW_THREAD} never waits, so that the pool starts a thread for it if allowed. Safe for use by
 * many threads.
 */
@SuppressWarnings("serial") // never serialized
final class TaskQueue extends ArrayBlockingQueue<Runnable> {
  static final Runnable NEW_THREAD = () -> {};

  private final transient Deque<Idle> idle = new ArrayDeque<>();
  private final transient Runnable onWaiting;
  private long taken;

  /** An idle thread, and the task that it is given. */
  private static final class Idle {
    final Thread thread = Thread.currentThread();
    volatile @Nullable Runnable task;
  }

  TaskQueue(int waitingMax) {
    this(waitingMax, () -> {});
  }

  /**
   * @param onWaiting runs whenever a task has to wait
   */
  TaskQueue(int waitingMax, Runnable onWaiting) {
    super(waitingMax);
    this.onWaiting = onWaiting;
  }

  /** Returns how many of the waiting tasks were taken. */
  long taken() {
    synchronized (idle) {
      return taken;
    }
  }

  /** Returns false if no thread is idle and too many tasks wait. */
  @Override
  public boolean offer(Runnable task) {
    if (isForNewThread(task)) {
      return false;
    }
    Idle latest;
    synchronized (idle) { // no thread may become idle while a task waits
      latest = idle.pollFirst();
      if (latest == null && !super.offer(task)) {
        return false;
      }
      if (latest != null) {
        latest.task = task;
      }
    }
    if (latest == null) {
      onWaiting.run();
    } else {
      LockSupport.unpark(latest.thread);
    }
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // a singleton
  private static boolean isForNewThread(Runnable task) {
    return task == NEW_THREAD;
  }

  @Override
  public Runnable take() throws InterruptedException {
    Runnable task = null;
    while (task == null) {
      task = poll(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
    return task;
  }

  @Override
  public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
    var self = new Idle();
    synchronized (idle) {
      Runnable waiting = super.poll();
      if (waiting != null) {
        taken++;
        return waiting;
      }
      idle.addFirst(self);
    }
    long begin = System.nanoTime();
    long nanos = unit.toNanos(timeout);
    while (self.task == null) {
      long left = nanos - (System.nanoTime() - begin);
      if (left <= 0 || Thread.currentThread().isInterrupted()) {
        return leave(self);
      }
      LockSupport.parkNanos(this, left);
    }
    return self.task;
  }

  /** Returns null on a timeout, unless a task was assigned meanwhile. */
  private @Nullable Runnable leave(Idle self) throws InterruptedException {
    synchronized (idle) {
      if (!idle.remove(self)) {
        return self.task;
      }
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return null;
  }
}
