package io.defradb.libp2p.transport.tcp;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Adapts a Netty event loop to the {@code EventLoop} interface on which the libp2p stack runs its
 * tasks and timers. Tasks submitted after its shutdown are dropped and logged.
 */
record TcpLoop(EventExecutor executor, TaskFailures taskFailures) implements EventLoop {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration RETRY_DELAY_MIN = Duration.ofSeconds(1);

  @Override
  public void execute(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException ended) {
      LOG.debug("Dropped a task: the event loop has ended", ended);
    }
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    try {
      Future<?> scheduled =
          executor.schedule(
              taskFailures.guard("A network timer", task), delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> scheduled.cancel(false);
    } catch (RejectedExecutionException ended) {
      LOG.debug("Dropped a task: the event loop has ended", ended);
      return () -> {};
    }
  }

  @Override
  public Timer scheduleRecurring(String name, Duration delay, Runnable task) {
    var run = new RetriedRun(name, Collections.max(List.of(delay, RETRY_DELAY_MIN)), task);
    run.plan(delay);
    return run;
  }

  /** Repeats a task until it ends without an exception, or is cancelled. */
  private final class RetriedRun implements Timer {
    private final String name;
    private final Duration retryDelay;
    private final Runnable task;
    private Timer timer = () -> {};
    private boolean isCancelled;

    RetriedRun(String name, Duration retryDelay, Runnable task) {
      this.name = name;
      this.retryDelay = retryDelay;
      this.task = task;
      taskFailures.register(name);
    }

    synchronized void plan(Duration delay) {
      if (!isCancelled) {
        timer = schedule(delay, this::run);
      }
    }

    private void run() {
      if (!taskFailures.run(name, task)) {
        plan(retryDelay);
      }
    }

    @Override
    public synchronized void cancel() {
      isCancelled = true;
      timer.cancel();
    }
  }

  @Override
  public boolean isInside() {
    return executor.inEventLoop();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
