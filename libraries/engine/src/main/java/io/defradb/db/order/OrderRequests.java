package io.defradb.db.order;

import io.defradb.db.overlay.Overlay;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of queries for missing or outdated orders to the {@link OrderMaintainer}, and
 * lets the queries wait for its next update. Thread-safe.
 */
final class OrderRequests {
  private static final int WAIT_MILLIS = 20_000;
  private static final int STEP_MILLIS = 20;

  private final Set<String> orderIds = new HashSet<>();

  private CountDownLatch nextUpdate = new CountDownLatch(1);
  private volatile @Nullable Source source;
  private volatile boolean isFailing;

  private record Source(KeyValueStore store, Runnable wake) {}

  void connect(KeyValueStore store, Runnable wake) {
    source = new Source(store, wake);
  }

  /**
   * Requests an order. Returns a snapshot from after the next update, which closes with the
   * overlay, or {@code null} if the transaction writes, has waited in vain, or cannot expect an
   * update.
   */
  @Nullable Snapshot request(String orderId, Overlay overlay) {
    CountDownLatch update = add(orderId);
    Source from = source;
    if (from == null || !overlay.isReadOnly() || isFailing || from.store().failure().isPresent()) {
      return null;
    }
    from.wake().run();
    try {
      for (int waited = 0; waited < WAIT_MILLIS && !isFailing; waited += STEP_MILLIS) {
        overlay.waiting();
        if (update.await(STEP_MILLIS, TimeUnit.MILLISECONDS)) {
          return overlay.adopt(from.store().snapshot());
        }
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    return null;
  }

  /** Requests an order without waiting for it. */
  synchronized CountDownLatch add(String orderId) {
    orderIds.add(orderId);
    return nextUpdate;
  }

  /** Runs an update with the IDs of the requested orders, and then lets their queries continue. */
  void serve(Consumer<Set<String>> update) {
    Set<String> requested;
    CountDownLatch waiting;
    synchronized (this) {
      requested = Set.copyOf(orderIds);
      orderIds.clear();
      waiting = nextUpdate;
      nextUpdate = new CountDownLatch(1);
    }
    boolean isDone = false;
    try {
      update.accept(requested);
      isDone = true;
    } finally {
      isFailing = !isDone;
      waiting.countDown();
    }
  }
}
