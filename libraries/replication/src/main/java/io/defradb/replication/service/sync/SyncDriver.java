package io.defradb.replication.service.sync;

import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the peers of a {@link RunningSync}, and exchanges changes with them. Thread-safe: its
 * lock keeps readers from the store after the close.
 */
public abstract class SyncDriver implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private @Nullable SyncStatus closed;

  /** Reads the current status. Called with the lock, and never after the close. */
  protected abstract SyncStatus readStatus();

  /**
   * Begins one call of {@link Sync#awaitSynced}.
   *
   * @return takes the next step that is possible, and tells whether the database is synced
   */
  protected abstract BooleanSupplier beginWait();

  /** Returns the current status. After {@link #close}, it does not read the store. */
  protected final synchronized SyncStatus status() {
    return closed == null ? readStatus() : closed;
  }

  /** Runs a task that may read the store. Throws if the sync is closed. */
  protected final synchronized <T> T whileOpen(Supplier<T> task) {
    if (closed != null) {
      throw new CancellationException("the sync is closed");
    }
    return task.get();
  }

  /** Implements {@link Sync#awaitSynced}. */
  final void awaitSynced(Signal changes, Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    BooleanSupplier advance = beginWait();
    while (true) {
      long count = changes.count();
      if (whileOpen(advance::getAsBoolean)) {
        return;
      }
      if (timeout.minusNanos(System.nanoTime() - start).isNegative()) {
        throw timedOut(status());
      }
      changes.await(() -> changes.count() != count, POLL_INTERVAL);
    }
  }

  /** Summarizes a status. {@code isComplete} is true if nothing remains to be transferred. */
  protected static SyncStatus.State state(
      boolean isConnected, List<SyncProblem> problems, boolean isComplete) {
    if (!isConnected) {
      return SyncStatus.State.OFFLINE;
    }
    if (!problems.isEmpty()) {
      return SyncStatus.State.FAILING;
    }
    return isComplete ? SyncStatus.State.SYNCED : SyncStatus.State.SYNCING;
  }

  /** Computes the final status; subclasses also stop the exchange. It is called once. */
  @Override
  public synchronized void close() {
    int pending = 0;
    try {
      pending = status().pending();
    } finally {
      closed = new SyncStatus(SyncStatus.State.CLOSED, pending, List.of(), List.of(), List.of());
    }
  }

  /** Returns the error of a wait that has timed out with a status. */
  private static DefraException timedOut(SyncStatus last) {
    String cause =
        last.problems().stream()
            .findFirst()
            .map(SyncProblem::toString)
            .orElse(
                last.peers().isEmpty()
                    ? "no peer is connected"
                    : "changes are still being transferred");
    return new DefraException(
        ErrorCode.PEER_TIMEOUT,
        "the sync did not complete in time",
        "Pending",
        last.pending(),
        "Cause",
        cause);
  }
}
