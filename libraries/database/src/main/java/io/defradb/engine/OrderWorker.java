package io.defradb.engine;

import io.defradb.db.Database;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.logging.Loggers;
import io.defradb.storage.KeyValueStore;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Updates the orders of indexes on a thread of its own, because building an order can take minutes.
 * The thread starts with the first request. Thread-safe.
 */
final class OrderWorker implements AutoCloseable {
  private static final Logger LOG = Loggers.get("db");
  private static final long END_SECONDS = 10;
  private static final int BACKOFF_REQUESTS = 30;

  private final ExecutorService thread =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(1),
          new DaemonThreads("index-order"),
          new ThreadPoolExecutor.DiscardPolicy());
  private final KeyValueStore store;
  private final OrderMaintainer maintainer;
  private int requestsToSkip;

  OrderWorker(Database database, KeyValueStore store) {
    this.store = store;
    this.maintainer = new OrderMaintainer(database, store, OrderLimits.DEFAULT, this::requireOpen);
  }

  /** Requests an update, and returns at once. */
  void request() {
    thread.execute(this::update);
  }

  private void update() {
    requestsToSkip = Math.max(0, requestsToSkip - 1);
    if (requestsToSkip > 0 || thread.isShutdown() || store.failure().isPresent()) {
      return;
    }
    try {
      maintainer.update();
    } catch (CancellationException closed) {
      LOG.debug("Sorting indexes continues at the next start");
    } catch (RuntimeException failure) {
      requestsToSkip = BACKOFF_REQUESTS;
      LOG.atWarn().addKeyValue("Error", failure.toString()).log("Sorting indexes failed");
    }
  }

  private void requireOpen() {
    if (thread.isShutdown()) {
      throw new CancellationException();
    }
  }

  /** Cancels a running update, and waits for its end. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("Sorting indexes does not stop");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
