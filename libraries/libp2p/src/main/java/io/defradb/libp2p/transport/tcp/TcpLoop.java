package io.defradb.libp2p.transport.tcp;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Adapts a Netty event loop to the {@code EventLoop} interface on which the libp2p stack runs its
 * tasks and timers. Tasks submitted after its shutdown are dropped and logged.
 */
record TcpLoop(EventExecutor executor) implements EventLoop {
  private static final Logger LOG = Loggers.get("net");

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
      Future<?> scheduled = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> scheduled.cancel(false);
    } catch (RejectedExecutionException ended) {
      LOG.debug("Dropped a task: the event loop has ended", ended);
      return () -> {};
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
