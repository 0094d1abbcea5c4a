package io.defradb.engine;

import io.defradb.db.feed.FeedState;
import io.defradb.db.feed.ImageRetention;
import io.defradb.db.merge.DeferredChanges;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.logging.TaskFailures;
import io.defradb.storage.KeyValueStore;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Runs the database's periodic background tasks on one thread, such as deleting expired change feed
 * data and flushing the store after a burst of writes.
 */
final class StoreMaintenance implements AutoCloseable {
  static final Duration REST = Duration.ofSeconds(10);

  private static final Duration SWEEP = Duration.ofMinutes(5);
  private static final Duration QUIET = Duration.ofSeconds(2);
  private static final Duration NEW_FIELDS = Duration.ofSeconds(1);
  private static final Duration RECOVERY = Duration.ofSeconds(1);

  final RestingTimer timer = new RestingTimer(Duration.ofMinutes(1), REST);
  private final TaskFailures failures;

  private StoreMaintenance(TaskFailures failures) {
    this.failures = failures;
  }

  /**
   * Starts the thread with the tasks that every store needs.
   *
   * @param afterLoad runs after a load of writes was flushed
   */
  static StoreMaintenance begin(
      KeyValueStore store,
      StoreDatabase database,
      FeedState feedState,
      InstantSource clock,
      Runnable afterLoad,
      TaskFailures failures) {
    var images = new ImageRetention(database, store, feedState, clock, ImageRetention.DEFAULT);
    Runnable flush =
        () -> {
          try {
            database.flush();
          } finally {
            afterLoad.run();
          }
        };
    var maintenance = new StoreMaintenance(failures);
    maintenance.every("Removing expired images", SWEEP, images::sweep);
    maintenance.every(
        "Applying deferred field changes", NEW_FIELDS, new DeferredChanges(database)::apply);
    maintenance.every("Flushing the store", QUIET, new IdleTrigger(database::lastSeq, flush));
    maintenance.every("Recovering the store", RECOVERY, store::recover);
    return maintenance;
  }

  /**
   * Runs a task after each pause, whether or not its last run has failed. A minute after the last
   * activity, pauses last at least {@link #REST}.
   */
  void every(String name, Duration pause, Runnable task) {
    timer.every(pause, failures.guard(name, task));
  }

  /** Waits for the running task. */
  @Override
  public void close() {
    timer.close();
  }
}
