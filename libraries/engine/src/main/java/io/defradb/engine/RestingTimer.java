package io.defradb.engine;

import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Runs periodic tasks on one thread. After some time without activity it rests: it wakes rarely,
 * and runs the due tasks together, so that an idle node needs little CPU time. Thread-safe.
 */
final class RestingTimer implements AutoCloseable {
  private static final Logger LOG = Loggers.get("db");
  private static final long END_SECONDS = 10;

  private final long restAfterNanos;
  private final long restNanos;
  private final List<Periodic> tasks = new CopyOnWriteArrayList<>();
  private final Thread thread = new DaemonThreads("upkeep").newThread(this::run);
  private volatile long activeNanos = System.nanoTime();
  private volatile boolean isClosed;

  private static final class Periodic {
    final Runnable task;
    final long pauseNanos;
    long dueNanos;

    Periodic(Runnable task, Duration pause) {
      this.task = task;
      this.pauseNanos = pause.toNanos();
      this.dueNanos = System.nanoTime() + pauseNanos;
    }
  }

  /**
   * Starts the thread.
   *
   * @param restAfter the time without activity after which the timer rests
   * @param rest the shortest pause of a resting timer
   */
  RestingTimer(Duration restAfter, Duration rest) {
    this.restAfterNanos = restAfter.toNanos();
    this.restNanos = rest.toNanos();
    thread.start();
  }

  /** Runs a task after each pause. The task must not throw. */
  void every(Duration pause, Runnable task) {
    tasks.add(new Periodic(task, pause));
    LockSupport.unpark(thread);
  }

  /** Ends or postpones the rest. Does not block. */
  void noteActivity() {
    boolean wasResting = isResting();
    activeNanos = System.nanoTime();
    if (wasResting) {
      LockSupport.unpark(thread);
    }
  }

  boolean isResting() {
    return System.nanoTime() - activeNanos > restAfterNanos;
  }

  private void run() {
    while (!isClosed) {
      long nextNanos = System.nanoTime() + restNanos;
      for (Periodic periodic : tasks) {
        if (!isClosed && System.nanoTime() - periodic.dueNanos >= 0) {
          periodic.task.run();
          periodic.dueNanos = System.nanoTime() + periodic.pauseNanos;
        }
        nextNanos = periodic.dueNanos - nextNanos < 0 ? periodic.dueNanos : nextNanos;
      }
      if (!isClosed) {
        LockSupport.parkNanos(isResting() ? restNanos : nextNanos - System.nanoTime());
      }
    }
  }

  /** Waits for the running task. */
  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
    try {
      TimeUnit.SECONDS.timedJoin(thread, END_SECONDS);
      if (thread.isAlive()) {
        LOG.warn("Store maintenance does not stop");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
