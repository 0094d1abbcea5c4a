package io.defradb.engine;

import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Runs work that can take minutes on a thread of its own. The thread starts with the first request.
 * Thread-safe.
 */
final class BackgroundWorker implements AutoCloseable {
  private static final Logger LOG = Loggers.get("db");
  private static final long END_SECONDS = 10;
  private static final Duration BACKOFF = Duration.ofSeconds(30);
  private static final Duration LONG_RUN = Duration.ofMillis(100);

  private final ExecutorService thread;
  private final String activity;
  private final TaskFailures failures;
  private final Runnable onLongRun;
  private long resumeNanos = System.nanoTime();

  /**
   * Creates a worker.
   *
   * @param activity the name of the task in the log and in {@code failures}
   * @param onLongRun is called after a run that has found work, of which more may follow
   */
  BackgroundWorker(String threadName, String activity, TaskFailures failures, Runnable onLongRun) {
    this.onLongRun = onLongRun;
    this.activity = activity;
    this.failures = failures;
    failures.register(activity);
    this.thread =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            new DaemonThreads(threadName),
            new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Requests a run, unless one is waiting or one has failed recently. Returns at once. */
  void request(Runnable work) {
    thread.execute(() -> run(work));
  }

  private void run(Runnable work) {
    if (System.nanoTime() - resumeNanos < 0 || thread.isShutdown()) {
      return;
    }
    try {
      long begin = System.nanoTime();
      work.run();
      if (System.nanoTime() - begin > LONG_RUN.toNanos()) {
        onLongRun.run();
      }
    } catch (CancellationException closed) {
      LOG.debug("{} continues at the next start", activity);
    } catch (Throwable failure) {
      resumeNanos = System.nanoTime() + BACKOFF.toNanos();
      failures.record(activity, failure);
    }
  }

  /** Throws once the worker is closed. Long work calls it often. */
  void requireOpen() {
    if (thread.isShutdown()) {
      throw new CancellationException();
    }
  }

  /** Cancels the running work, and waits for its end. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("{} does not stop", activity);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
