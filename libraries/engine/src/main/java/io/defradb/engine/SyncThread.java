package io.defradb.engine;

import io.defradb.db.Database;
import io.defradb.logging.TaskFailures;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Syncs a database periodically and on request. It has a thread of its own, so that no other
 * background task can widen the time in which a power failure loses writes.
 */
public final class SyncThread implements Executor, AutoCloseable {
  /** Half of the second that the manual promises; the other half is for the sync itself. */
  public static final Duration PERIOD = Duration.ofMillis(500);

  private final ScheduledExecutorService thread =
      new ScheduledThreadPoolExecutor(1, new DaemonThreads("sync"));

  SyncThread() {}

  /** Starts the periodic syncs. They do not touch the disk while nothing is written. */
  @SuppressWarnings("FutureReturnValueIgnored") // it ends with its executor
  void start(Database database, TaskFailures failures) {
    Runnable sync = failures.guard("Syncing the log", database::sync);
    thread.scheduleAtFixedRate(sync, PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void execute(Runnable sync) {
    thread.execute(sync);
  }

  /** Ends the periodic syncs. A requested sync still runs. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
