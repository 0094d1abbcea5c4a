package io.defradb.replication.follow;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.replication.service.LinkServices;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;

/**
 * Runs tasks on the workers, one at a time and in order. State that only these tasks use needs no
 * lock, and they may use the store. The queue has no limit, so callers keep a bounded number of
 * operations open. Thread-safe.
 */
public final class SerialTasks implements Executor, AutoCloseable {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration NO_WORKER = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final Executor workers;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private boolean isRunning;
  private volatile boolean isClosed;

  /** Creates an empty queue. */
  public SerialTasks(LinkServices services) {
    this.loop = services.host().loop();
    this.workers = services.workers();
  }

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      waiting.add(task);
      if (isRunning) {
        return;
      }
      isRunning = true;
    }
    submit();
  }

  /** Queues a task after a delay. Cancelling the timer does not remove a task that is queued. */
  public EventLoop.Timer schedule(Duration delay, Runnable task) {
    return loop.schedule(delay, () -> execute(task));
  }

  private void submit() {
    try {
      workers.execute(this::runNext);
    } catch (RejectedExecutionException full) {
      if (!isClosed) {
        loop.schedule(NO_WORKER, this::submit);
      }
    }
  }

  private void runNext() {
    Runnable task;
    synchronized (this) {
      task = waiting.poll();
    }
    try {
      if (task != null) {
        task.run();
      }
    } catch (RuntimeException failure) {
      LOG.atError().setCause(failure).log("A task of a link to a peer failed");
    } finally {
      if (hasMore()) {
        submit();
      }
    }
  }

  private synchronized boolean hasMore() {
    isRunning = !waiting.isEmpty();
    return isRunning;
  }

  /** Discards the waiting and all later tasks. Does not wait for the running task. */
  @Override
  public synchronized void close() {
    isClosed = true;
    waiting.clear();
  }
}
