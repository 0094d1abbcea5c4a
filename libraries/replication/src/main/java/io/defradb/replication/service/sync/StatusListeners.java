package io.defradb.replication.service.sync;

import io.defradb.db.account.Notice;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.engine.DaemonThreads;
import io.defradb.error.DefraException;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Calls the application's listeners when the status of a sync changes. Its thread starts with the
 * first listener. Thread-safe.
 */
final class StatusListeners {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration PAUSE_MIN = Duration.ofMillis(20);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  /** A pause is longer by this multiple of the time for which a large backlog was counted. */
  private static final int PAUSE_FACTOR = 10;

  /** Acknowledgements and the end of a recovery raise no signal, so the status is also polled. */
  private static final Duration PUSHING_INTERVAL = Duration.ofMillis(100);

  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(30);

  private final SyncDriver driver;
  private final Signal changes;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isStarted = new AtomicBoolean();

  private static final class Listener {
    private final Consumer<? super SyncStatus> consumer;
    private @Nullable SyncStatus last;

    Listener(Consumer<? super SyncStatus> consumer) {
      this.consumer = consumer;
    }

    void deliver(SyncStatus status) {
      if (!status.equals(last)) {
        last = status;
        try {
          consumer.accept(status);
        } catch (RuntimeException | AssertionError failure) {
          LOG.atWarn().setCause(failure).log("A listener of the sync status failed");
        }
      }
    }
  }

  StatusListeners(SyncDriver driver, Signal changes) {
    this.driver = driver;
    this.changes = changes;
  }

  Sync.Registration add(Consumer<? super SyncStatus> consumer) {
    var listener = new Listener(Objects.requireNonNull(consumer));
    listeners.add(listener);
    changes.raise();
    if (!isStarted.getAndSet(true)) {
      new DaemonThreads("sync-status").newThread(this::run).start();
    }
    return () -> listeners.remove(listener);
  }

  private void run() {
    while (!changes.isClosed()) {
      try {
        step();
      } catch (CancellationException | InterruptedException ignored) {
        // Only closing ends the thread, even if a listener has interrupted it.
      }
    }
    deliver(driver.status());
  }

  private void step() throws InterruptedException {
    long count = changes.count();
    long start = System.nanoTime();
    Duration pause = PAUSE_MIN;
    Duration interval = IDLE_INTERVAL;
    try {
      SyncStatus status = driver.status();
      pause = pause.plusNanos(PAUSE_FACTOR * (System.nanoTime() - start));
      if (status.state() == SyncStatus.State.SYNCING
          || (status.pending() > 0 && !status.peers().isEmpty())) {
        interval = status.problems().isEmpty() ? PUSHING_INTERVAL : PAUSE_MAX;
      } else if (status.warnings().stream()
          .anyMatch(it -> it.cause().equals(Notice.CONFLICT.label()))) {
        interval = PAUSE_MAX;
      }
      deliver(status);
    } catch (DefraException failure) {
      LOG.atWarn().addKeyValue("Error", failure.getMessage()).log("Reading the sync status failed");
    }
    TimeUnit.NANOSECONDS.sleep(Math.min(pause.toNanos(), PAUSE_MAX.toNanos()));
    changes.await(() -> changes.count() != count, interval);
  }

  private void deliver(SyncStatus status) {
    listeners.forEach(listener -> listener.deliver(status));
  }
}
