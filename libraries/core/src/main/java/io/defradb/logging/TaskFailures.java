package io.defradb.logging;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Keeps background tasks running after an exception, and logs and counts their failures. A task is
 * logged at most once per minute.
 *
 * <p>The name of a task describes its work, as in "Flushing the store". It begins the log message
 * and labels the metric, so it must be a constant. Thread-safe.
 */
@PublicApi
public final class TaskFailures {
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final Logger log;
  private final LongSupplier nanoTime;
  private final Map<String, History> histories = new ConcurrentHashMap<>();

  /** The failures of one task. {@code loggedCount} was the count at the last log line. */
  private record History(long count, long loggedCount, long loggedNanos) {
    static final History NONE = new History(0, 0, 0);
  }

  /** Creates a counter that writes to the given logger. */
  public TaskFailures(Logger log) {
    this(log, System::nanoTime);
  }

  TaskFailures(Logger log, LongSupplier nanoTime) {
    this.log = log;
    this.nanoTime = nanoTime;
  }

  /** Gives a task a count of 0, so that monitoring sees its first failure as an increase. */
  public void register(String name) {
    histories.putIfAbsent(name, History.NONE);
  }

  /** Runs a task, and returns false if it has thrown an exception or an error. Never throws. */
  public boolean run(String name, Runnable task) {
    try {
      register(name);
      task.run();
      return true;
    } catch (Throwable failure) {
      record(name, failure);
      return false;
    }
  }

  /** Returns a task that {@link #run}s the given task, for executors that cancel on a failure. */
  public Runnable guard(String name, Runnable task) {
    register(name);
    return () -> run(name, task);
  }

  /**
   * Counts and logs a failure. A lack of memory also goes to the process's handler of uncaught
   * exceptions, which ends a standalone node. A full disk or collection is no failure of the task,
   * because the store reports it for as long as it lasts.
   */
  public void record(String name, Throwable failure) {
    Thread.UncaughtExceptionHandler ofProcess = Thread.getDefaultUncaughtExceptionHandler();
    try {
      if (failure instanceof OutOfMemoryError && ofProcess != null) {
        ofProcess.uncaughtException(Thread.currentThread(), failure);
      }
      if (failure instanceof DefraException known && known.code() == ErrorCode.STORAGE_FULL) {
        return;
      }
      History history = add(name);
      if (history.loggedCount == history.count) {
        boolean isExpected = failure instanceof DefraException;
        log.atWarn()
            .addKeyValue("Error", isExpected ? failure.getMessage() : failure.toString())
            .addKeyValue("Failures", history.count)
            .setCause(isExpected ? null : failure)
            .log(name + " failed");
      }
    } catch (OutOfMemoryError unreported) {
      // The task must run again even if no memory is left for the report.
    }
  }

  /** Counts a failure that the task logs itself. */
  public void count(String name) {
    histories.merge(
        name,
        new History(1, 0, 0),
        (last, first) -> new History(last.count + 1, last.loggedCount, last.loggedNanos));
  }

  private History add(String name) {
    long now = nanoTime.getAsLong();
    return histories.merge(
        name,
        new History(1, 1, now),
        (last, first) ->
            last.loggedCount == 0 || now - last.loggedNanos >= LOG_INTERVAL.toNanos()
                ? new History(last.count + 1, last.count + 1, now)
                : new History(last.count + 1, last.loggedCount, last.loggedNanos));
  }

  /** Returns the number of failures of each known task, by its name. */
  public Map<String, Long> counts() {
    Map<String, Long> counts = new TreeMap<>();
    histories.forEach((name, history) -> counts.put(name, history.count));
    return counts;
  }
}
