package io.defradb.engine;

import io.defradb.db.feed.FeedState;
import io.defradb.db.feed.ImageRetention;
import io.defradb.db.merge.DeferredChanges;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.error.DefraException;
import io.defradb.logging.Loggers;
import io.defradb.storage.KeyValueStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Runs the database's periodic background tasks on one thread, such as deleting expired change feed
 * data and flushing the store after a burst of writes.
 */
final class StoreMaintenance implements AutoCloseable {
  private static final Logger LOG = Loggers.get("db");
  private static final Duration SWEEP = Duration.ofMinutes(5);
  private static final Duration QUIET = Duration.ofSeconds(2);
  private static final Duration NEW_FIELDS = Duration.ofSeconds(1);
  private static final Duration RECOVERY = Duration.ofSeconds(1);
  private static final long END_SECONDS = 10;

  private final StoreDatabase database;
  private final ImageRetention images;
  private final DeferredChanges deferredChanges;
  private final Runnable afterLoad;
  private final ScheduledExecutorService thread =
      new ScheduledThreadPoolExecutor(1, new DaemonThreads("upkeep"));

  private StoreMaintenance(
      StoreDatabase database,
      ImageRetention images,
      DeferredChanges deferredChanges,
      Runnable afterLoad) {
    this.afterLoad = afterLoad;
    this.database = database;
    this.images = images;
    this.deferredChanges = deferredChanges;
  }

  /**
   * @param afterLoad runs after a load of writes was flushed
   */
  static StoreMaintenance begin(
      KeyValueStore store,
      StoreDatabase database,
      FeedState feedState,
      InstantSource clock,
      Runnable afterLoad) {
    var images = new ImageRetention(database, store, feedState, clock, ImageRetention.DEFAULT);
    var storeMaintenance =
        new StoreMaintenance(database, images, new DeferredChanges(database), afterLoad);
    storeMaintenance.every(SWEEP, storeMaintenance::sweep);
    storeMaintenance.every(NEW_FIELDS, storeMaintenance::applyLateChanges);
    storeMaintenance.every(QUIET, new IdleTrigger(database::lastSeq, storeMaintenance::tidy));
    storeMaintenance.every(RECOVERY, store::recover);
    return storeMaintenance;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // it ends with its executor
  void every(Duration pause, Runnable task) {
    thread.scheduleWithFixedDelay(task, pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void sweep() {
    try {
      images.sweep();
    } catch (DefraException failure) {
      LOG.atWarn().addKeyValue("Error", failure.getMessage()).log("Removing expired images failed");
    }
  }

  private void applyLateChanges() {
    try {
      deferredChanges.apply();
    } catch (DefraException failure) {
      LOG.atWarn()
          .addKeyValue("Error", failure.getMessage())
          .log("Applying deferred field changes failed");
    }
  }

  /** Flushes the store after a load. */
  private void tidy() {
    try {
      database.flush();
    } catch (DefraException failure) {
      LOG.atWarn().addKeyValue("Error", failure.getMessage()).log("Flushing the store failed");
    }
    afterLoad.run();
  }

  /** Waits for the running task. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("Store maintenance does not stop");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
