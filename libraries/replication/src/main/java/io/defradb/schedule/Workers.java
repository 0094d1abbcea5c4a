package io.defradb.schedule;

import io.defradb.heap.PeerMemory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * The threads that read and write the store for peers. This executor runs short requests and the
 * steps of tasks. Other work has {@linkplain Lane lanes} with queues and threads of their own, so
 * that no kind of work waits behind another. Threads start when they are needed.
 */
public final class Workers extends ThreadPoolExecutor {
  private static final int TASKS_MAX = 200_000;
  private static final int THREADS_MAX = PeerMemory.ofProcess().threadsMax();
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final Map<Lane, ThreadPoolExecutor> lanes = new EnumMap<>(Lane.class);

  /** A kind of work. While merges run, each thread of the other lanes works half of the time. */
  public enum Lane {
    MERGES,
    /** The lists for peers that join, change their hub or recover. */
    CATCH_UPS,
    CHECKS,
    /** The rollouts and reports of a fleet. A report need not wait for a rollout. */
    REPORTS;

    /** Returns this lane of some workers, or the executor itself if it has no lanes. */
    public Executor of(Executor workers) {
      return workers instanceof Workers laned ? task -> laned.execute(this, task) : workers;
    }

    private int threads(int cores) {
      return switch (this) {
        case MERGES -> cores;
        case CATCH_UPS -> cores / 2;
        case CHECKS -> 1;
        case REPORTS -> 2;
      };
    }
  }

  /**
   * Creates workers for at least two cores. A small heap gets fewer threads.
   *
   * @param threads creates the threads with a name
   */
  public Workers(int cores, Function<String, ThreadFactory> threads) {
    super(
        Math.min(cores, THREADS_MAX),
        Math.min(cores, THREADS_MAX),
        1,
        TimeUnit.MINUTES,
        new LinkedBlockingQueue<>(TASKS_MAX),
        threads.apply("peers"));
    allowCoreThreadTimeOut(true);
    for (Lane lane : Lane.values()) {
      int count = lane.threads(getCorePoolSize());
      var pool =
          new ThreadPoolExecutor(
              count,
              count,
              1,
              TimeUnit.MINUTES,
              new LinkedBlockingQueue<>(TASKS_MAX),
              threads.apply("peers-" + lane.name().toLowerCase(Locale.ROOT)));
      pool.allowCoreThreadTimeOut(true);
      lanes.put(lane, pool);
    }
  }

  private ThreadPoolExecutor pool(Lane lane) {
    return Objects.requireNonNull(lanes.get(lane));
  }

  private void execute(Lane lane, Runnable task) {
    pool(lane).execute(lane == Lane.MERGES ? task : () -> runWithinBudget(task));
  }

  private void runWithinBudget(Runnable task) {
    long begin = System.nanoTime();
    task.run();
    if (pool(Lane.MERGES).getActiveCount() > 0 && !isShutdown()) {
      LockSupport.parkNanos(Math.min(System.nanoTime() - begin, PAUSE_NANOS_MAX));
    }
  }

  @Override
  public void shutdown() {
    super.shutdown();
    lanes.values().forEach(ThreadPoolExecutor::shutdown);
  }

  @Override
  public List<Runnable> shutdownNow() {
    List<Runnable> waiting = new ArrayList<>(super.shutdownNow());
    lanes.values().forEach(pool -> waiting.addAll(pool.shutdownNow()));
    return waiting;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    long end = System.nanoTime() + unit.toNanos(timeout);
    boolean isTerminated = super.awaitTermination(timeout, unit);
    for (ThreadPoolExecutor pool : lanes.values()) {
      isTerminated &= pool.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    return isTerminated;
  }
}
