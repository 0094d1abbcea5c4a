package io.defradb.replication.testing;

import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Event loop and workers of one simulated node. After a kill nothing that it scheduled runs. Each
 * task takes a random time, so that tasks overtake one another.
 */
public final class SimulatedProcess implements EventLoop {
  private static final int TASK_MICROS_MAX = 500;

  private final EventLoop schedule;
  private final RandomGenerator random;
  private boolean isKilled;

  public SimulatedProcess(EventLoop schedule, RandomGenerator random) {
    this.schedule = schedule;
    this.random = random;
  }

  public void kill() {
    isKilled = true;
  }

  public boolean isAlive() {
    return !isKilled;
  }

  private Runnable whileAlive(Runnable task) {
    return () -> {
      if (!isKilled) {
        task.run();
      }
    };
  }

  @Override
  public void execute(Runnable task) {
    schedule.execute(whileAlive(task));
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    return schedule.schedule(delay, whileAlive(task));
  }

  @Override
  public boolean isInside() {
    return schedule.isInside();
  }

  @Override
  public long nanoTime() {
    return schedule.nanoTime();
  }

  public ExecutorService workers() {
    return new AbstractExecutorService() {
      @Override
      public void execute(Runnable task) {
        long micros = random.nextInt(TASK_MICROS_MAX);
        schedule(Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(micros)), task);
      }

      /** The waiting tasks still run. */
      @Override
      public void shutdown() {}

      @Override
      public List<Runnable> shutdownNow() {
        return List.of();
      }

      @Override
      public boolean isShutdown() {
        return isKilled;
      }

      @Override
      public boolean isTerminated() {
        return isKilled;
      }

      @Override
      public boolean awaitTermination(long timeout, TimeUnit unit) {
        return true;
      }
    };
  }
}
