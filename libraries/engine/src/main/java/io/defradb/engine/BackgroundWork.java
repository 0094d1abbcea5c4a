package io.defradb.engine;

import io.defradb.db.erasure.Erasures;
import io.defradb.db.feed.Feed;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.db.retention.Retention;
import io.defradb.db.retention.reclaim.Reclaimer;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.logging.TaskFailures;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.sealed.KeyRotation;
import io.defradb.storage.sealed.SealedStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the long work of a database on three threads: sorting indexes, enforcing retention and
 * freeing disk space.
 */
final class BackgroundWork implements Retention.Worker, AutoCloseable {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration ROUND = SECOND.dividedBy(Retention.ROUNDS_PER_SECOND);

  final Retention retention;
  final Reclaimer reclaimer;
  final @Nullable KeyRotation rotation;
  final Erasures erasures;
  private final KeyValueStore store;
  private final OrderMaintainer orders;
  private final BackgroundWorker sorting;
  private final BackgroundWorker retaining;
  private final BackgroundWorker reclaiming;

  BackgroundWork(
      StoreDatabase database,
      KeyValueStore store,
      Feed feed,
      InstantSource clock,
      Retention.Filters filters,
      TaskFailures failures,
      Runnable onLongRun) {
    this.store = store;
    this.sorting = new BackgroundWorker("index-order", "Sorting indexes", failures, onLongRun);
    this.retaining = new BackgroundWorker("retention", "Retention", failures, onLongRun);
    this.reclaiming =
        new BackgroundWorker("reclaim", "Rewriting the store's files", failures, onLongRun);
    this.rotation =
        store instanceof SealedStore sealed ? new KeyRotation(sealed, StoreLocation.COLUMNS) : null;
    this.orders = new OrderMaintainer(database, store, OrderLimits.DEFAULT, sorting::requireOpen);
    this.reclaimer = new Reclaimer(database, store, feed, orders, reclaiming::requireOpen);
    this.erasures = new Erasures(database, feed, reclaimer, filters, clock);
    this.retention = new Retention(database, store, feed, clock, filters, orders, this);
    orders.serve(database.orders(), () -> sorting.request(this::sort));
  }

  void schedule(StoreMaintenance maintenance) {
    maintenance.every(
        "Starting background work",
        SECOND,
        () -> {
          sorting.request(this::sort);
          reclaiming.request(this::rewrite);
        });
    maintenance.every(
        "Starting retention",
        ROUND,
        () -> {
          long rounds = maintenance.timer.isResting() ? StoreMaintenance.REST.dividedBy(ROUND) : 1;
          LongStream.range(0, rounds).forEach(_ -> retention.round());
        });
  }

  /** Runs the work that compacts the store, which only one thread may do. */
  private void rewrite() {
    try {
      reclaimer.run();
    } finally {
      erasures.advance();
    }
    if (rotation != null) {
      rotation.run();
    }
  }

  private void sort() {
    if (store.failure().isEmpty()) {
      orders.update();
    }
  }

  @Override
  public void wake() {
    retaining.request(() -> {
      while (retention.step()) {
        check();
      }
    });
  }

  @Override
  public void check() {
    retaining.requireOpen();
  }

  @Override
  public void close() {
    store.cancelCompactions();
    sorting.close();
    retaining.close();
    reclaiming.close();
  }
}
