package io.defradb.replication.service;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Periodically runs a node's peer-to-peer maintenance tasks, such as retries and DHT announcements,
 * one after the other on a worker thread.
 */
final class PeriodicTasks implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration PAUSE = Duration.ofSeconds(30);

  private final EventLoop loop;
  private final Executor workers;
  private final List<Runnable> tasks;
  private EventLoop.@Nullable Timer timer;
  private boolean isClosed;

  PeriodicTasks(EventLoop loop, Executor workers, List<Runnable> tasks) {
    this.loop = loop;
    this.workers = workers;
    this.tasks = List.copyOf(tasks);
  }

  /** Starts the first round. */
  void start() {
    try {
      workers.execute(this::runAll);
    } catch (RejectedExecutionException full) {
      awaitNext();
    }
  }

  private void runAll() {
    try {
      tasks.forEach(this::run);
    } finally {
      awaitNext();
    }
  }

  private void run(Runnable task) {
    if (!isClosed()) {
      try {
        task.run();
      } catch (RuntimeException failure) {
        LOG.atWarn().addKeyValue("Error", failure.getMessage()).log("A periodic task failed");
      }
    }
  }

  private synchronized boolean isClosed() {
    return isClosed;
  }

  private synchronized void awaitNext() {
    if (!isClosed) {
      timer = loop.schedule(PAUSE, this::start);
    }
  }

  /** Starts no further task. */
  @Override
  public synchronized void close() {
    isClosed = true;
    if (timer != null) {
      timer.cancel();
    }
  }
}
