package io.defradb.engine;

import io.defradb.db.ConflictRetry;
import io.defradb.db.ExternalAccess;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedState;
import io.defradb.db.migrate.StrayLens;
import io.defradb.db.retention.Retention;
import io.defradb.db.retention.reclaim.Reclaimer;
import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.verify.IndexUpgrade;
import io.defradb.event.EventBus;
import io.defradb.lens.LensEngine;
import io.defradb.lens.LensLimits;
import io.defradb.lens.Lenses;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.storage.BootId;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.sealed.KeyRotation;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens, owns and closes the core of a node or embedded database: the key-value store, the document
 * database on it, its change feed and their background threads. Thread-safe.
 */
public final class DatabaseEngine implements AutoCloseable {

  private static final Duration METADATA_CHECK = Duration.ofSeconds(2);

  private final KeyValueStore store;
  private final FeedState feedState;
  private final LensEngine lenses;
  private final StoreDatabase database;
  private final StoreMaintenance maintenance;
  private final EventBus.Subscription changes;
  private final BackgroundWork background;
  private final MetadataCopy metadata;
  private final TaskFailures failures = new TaskFailures(Loggers.get("db"));
  private final ExecutorService signing = WriteSetup.signing();
  private final ScheduledExecutorService lensTimer = lensTimer();
  private final ExecutorService loading = loading();
  private final SyncThread syncing = new SyncThread();
  private final @Nullable ExternalAccess external;
  private boolean isClosed;

  private DatabaseEngine(
      KeyValueStore files,
      KeyValueStore store,
      EngineSettings settings,
      EventBus events,
      InstantSource clock,
      SecureRandom random,
      @Nullable ExternalAccess external) {
    this.store = store;
    this.external = external;
    this.feedState = FeedState.open(store, BootId.read(), random);
    this.lenses = new LensEngine(LensLimits.DEFAULT, lensTimer);
    this.database =
        StoreDatabase.open(
            store,
            DatabaseOptions.of(
                    settings.durability(),
                    WriteSetup.settings(store, settings, signing, clock, random))
                .withLenses(lenses)
                .withBackground(loading)
                .withSyncing(syncing),
            events);
    AccessBinding.bind(database, external);
    failures.guard("Upgrading indexes", new IndexUpgrade(database, clock)::run).run();
    if (external != null) {
      external.start(database, database::lastSeq, failures);
      database.useExternalAccess(external);
    }
    this.maintenance =
        StoreMaintenance.begin(store, database, feedState, clock, settings.afterLoad(), failures);
    this.changes = events.subscribe(advanced -> maintenance.timer.noteActivity());
    this.background =
        new BackgroundWork(
            database,
            store,
            new Feed(database, feedState, events, clock),
            clock,
            settings.filters(),
            failures,
            maintenance.timer::noteActivity);
    background.schedule(maintenance);
    this.metadata = new MetadataCopy(files, settings.location().directory());
    maintenance.every("Copying the metadata", METADATA_CHECK, metadata::update);
    failures.guard("Recording lost writes", this::recordLoss).run();
    failures.guard("Checking lenses", this::logStrayLenses).run();
    if (store.isPersistent()) {
      syncing.start(database, failures);
    }
  }

  private void logStrayLenses() {
    database.read(StrayLens::find).forEach(StrayLens::log);
  }

  /** Records a loss that an opening of the store has found. The next start repeats a failure. */
  private void recordLoss() {
    if (store.hasLostWrites()) {
      ConflictRetry.OWN.commit(
          database,
          transaction -> new NoticeStore(transaction).add(Notice.LOST_ON_DISK, "", 1, List.of()));
      database.sync();
      store.forgetLostWrites();
    }
  }

  /**
   * Opens a database. The store is closed with it, and also if this fails.
   *
   * @param files from {@link StoreLocation#openFiles}
   * @throws io.defradb.error.DefraException ENCRYPTION_KEY_MISMATCH, STORAGE_FAILED, CORRUPT
   */
  public static DatabaseEngine open(
      KeyValueStore files,
      EngineSettings settings,
      EventBus events,
      InstantSource clock,
      SecureRandom random) {
    return open(files, settings, events, clock, random, null);
  }

  /**
   * Opens a database like {@link #open(KeyValueStore, EngineSettings, EventBus, InstantSource,
   * SecureRandom)}.
   *
   * @param external decides on the access to documents, and is closed with the database; {@code
   *     null} = the local engine does
   * @throws io.defradb.error.DefraException INVALID_CONFIG if another access control protects the
   *     store's documents
   */
  public static DatabaseEngine open(
      KeyValueStore files,
      EngineSettings settings,
      EventBus events,
      InstantSource clock,
      SecureRandom random,
      @Nullable ExternalAccess external) {
    KeyValueStore store = settings.location().unseal(files, settings.encryptionKey(), random);
    try {
      return new DatabaseEngine(files, store, settings, events, clock, random, external);
    } catch (RuntimeException | Error failure) {
      if (external != null) {
        external.close();
      }
      store.close();
      throw failure;
    }
  }

  /**
   * Creates the timer that interrupts slow lens modules; its thread starts with the first module.
   */
  private static ScheduledExecutorService lensTimer() {
    var timer = new ScheduledThreadPoolExecutor(1, new DaemonThreads("lens-alarm"));
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  /** Creates the executor for bulk loads into the store; its thread starts with the first one. */
  private static ExecutorService loading() {
    var executor =
        new ThreadPoolExecutor(
            1, 1, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(1), new DaemonThreads("loading"));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  public KeyValueStore store() {
    return store;
  }

  public StoreDatabase database() {
    return database;
  }

  public FeedState feedState() {
    return feedState;
  }

  public Retention retention() {
    return background.retention;
  }

  public Reclaimer reclaimer() {
    return background.reclaimer;
  }

  public Erasures erasures() {
    return background.erasures;
  }

  /** Sets how materialized views are recomputed, which an erasure needs. */
  public void refreshViewsWith(Consumer<Transaction> refresh) {
    background.reclaimer.refreshViewsWith(refresh);
  }

  /** Returns the rotation of the store's key; empty if the store is not encrypted. */
  public Optional<KeyRotation> keyRotation() {
    return Optional.ofNullable(background.rotation);
  }

  public Lenses lenses() {
    return lenses;
  }

  /**
   * Runs a task periodically on the maintenance thread, until the engine is closed.
   *
   * @param name the name of the task in {@link #taskFailures}
   */
  public void every(String name, Duration pause, Runnable task) {
    maintenance.every(name, pause, task);
  }

  /** Returns the failures of the database's background tasks. */
  public TaskFailures taskFailures() {
    return failures;
  }

  /** Closes everything; it must not be in use any more. It may be called repeatedly. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    if (external != null) {
      external.close();
    }
    changes.close();
    maintenance.close();
    background.close();
    database.close();
    syncing.close();
    signing.shutdown();
    lensTimer.shutdown();
    loading.shutdown();
    try (store) {
      metadata.update();
      feedState.close();
    }
  }
}
