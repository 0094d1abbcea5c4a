package io.defradb.replication.service.sync;

import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.replication.Warning;
import io.defradb.replication.service.LinkServices;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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

  /** The reasons that can end without a change of this database, so that a wait continues. */
  private static final Set<Notice> PASSING =
      Set.of(Notice.REJECTED, Notice.NOT_APPLIED, Notice.RECEIVED_NOT_APPLIED);

  private static final Duration REVIVAL_DELAY = Duration.ofMillis(250);

  private final LinkServices services;
  private final Set<Notice> expected;
  private final KeyRevival revival;
  private final Task revivals;
  private @Nullable SyncStatus closed;

  /** Creates a driver. Entries of the account with the {@code expected} reasons are warnings. */
  protected SyncDriver(LinkServices services, Set<Notice> expected) {
    KeyRevival keys = new KeyRevival(services.database());
    this.services = services;
    this.expected = Set.copyOf(expected);
    this.revival = keys;
    this.revivals =
        services
            .scheduler()
            .task(
                "Saving objects with deleted keys",
                Backoff.LOCAL,
                () -> {
                  keys.run();
                  return Outcome.DONE.now();
                });
  }

  /** Notes that the log has grown. Does not block. */
  final void logAdvanced() {
    revivals.request(REVIVAL_DELAY);
  }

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
    long revived = whileOpen(revival::run);
    boolean isRepeated = false;
    BooleanSupplier advance = beginWait();
    while (true) {
      long count = changes.count();
      if (whileOpen(advance::getAsBoolean)) {
        long now = whileOpen(revival::run);
        Account account = whileOpen(services.accounting()::read);
        // A pull can make earlier changes pending: it has deleted their key, or moved their
        // document back into a filter. A busy writer must not prolong the wait indefinitely.
        if (now != revived || (account.pending() > 0 && !isRepeated)) {
          revived = now;
          isRepeated = true;
          advance = beginWait();
        } else if (isSettled(account)) {
          return;
        }
      }
      if (timeout.minusNanos(System.nanoTime() - start).isNegative()) {
        throw timedOut(status());
      }
      changes.await(() -> changes.count() != count, POLL_INTERVAL);
    }
  }

  /** Returns whether the account has no fault. Throws if waiting cannot end one. */
  private boolean isSettled(Account account) {
    List<AccountEntry> faults =
        account.entries().stream().filter(it -> !has(it, expected)).toList();
    for (AccountEntry fault : faults) {
      if (!has(fault, PASSING)) {
        throw new DefraException(
            ErrorCode.NOT_DELIVERED,
            "some changes are withheld or lost. Remove the cause, or call Sync.acknowledge",
            "Cause",
            fault.text());
      }
    }
    return faults.isEmpty();
  }

  private static boolean has(AccountEntry entry, Set<Notice> reasons) {
    return Notice.ofAccount(entry.reason()).filter(reasons::contains).isPresent();
  }

  /**
   * Creates a status, in which the entries of the account follow the other problems or warnings.
   *
   * @param isCaughtUp whether all known changes of the peers were received
   */
  protected final SyncStatus status(
      Account account,
      long pending,
      List<String> peers,
      boolean isCaughtUp,
      List<SyncProblem> linkProblems,
      List<SyncProblem> linkWarnings) {
    List<SyncProblem> problems = new ArrayList<>(linkProblems);
    List<SyncProblem> warnings = new ArrayList<>(linkWarnings);
    for (AccountEntry entry : account.entries()) {
      boolean isDescribed =
          has(entry, PASSING)
              && linkProblems.stream().anyMatch(it -> it.collection().equals(entry.collection()));
      if (!isDescribed) {
        (has(entry, expected) ? warnings : problems)
            .add(
                new SyncProblem(
                    services.host().id().toString(),
                    entry.reason(),
                    entry.collection(),
                    entry.count() == 1 ? String.join("", entry.samples()) : "",
                    entry.text()));
      }
    }
    for (Warning received : services.warnings()) {
      if (received.cause().equals(Notice.UNIQUE_INDEX.label())
          || received.cause().equals(Notice.STRAY_LENS.label())) {
        warnings.add(
            new SyncProblem(
                services.host().id().toString(),
                received.cause(),
                received.collection(),
                received.count() == 1 ? String.join("", received.samples()) : "",
                received.text()));
      }
    }
    warnings.addAll(
        new ConflictWarnings(services.database()).read(services.host().id().toString()));
    return new SyncStatus(
        state(!peers.isEmpty(), problems, isCaughtUp && pending == 0),
        (int) Math.min(pending, SyncStatus.PENDING_MAX),
        peers,
        problems,
        warnings);
  }

  /** Summarizes a status. {@code isComplete} is true if nothing remains to be transferred. */
  private static SyncStatus.State state(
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
    revivals.close();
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
