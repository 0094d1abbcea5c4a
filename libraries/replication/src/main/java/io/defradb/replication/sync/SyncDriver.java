package io.defradb.replication.sync;

import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;

/** Chooses the peers of a {@link RunningSync}, and exchanges changes with them. Thread-safe. */
public interface SyncDriver extends AutoCloseable {
  /** Returns the current status. After {@link #close}, it does not read the store. */
  SyncStatus status();

  /** Implements {@link Sync#awaitSynced}. */
  void awaitSynced(Duration timeout) throws InterruptedException;

  /** Stops the exchange. It is called once. */
  @Override
  void close();

  /** Returns the error of a wait that has timed out with a status. */
  static DefraException timedOut(SyncStatus last) {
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
