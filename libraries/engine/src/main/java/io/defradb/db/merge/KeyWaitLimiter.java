package io.defradb.db.merge;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and size of the commits that wait for encryption keys. A peer may use half of
 * what the other peers leave free.
 *
 * <p>The limiter only adds to its totals. It counts the stored commits again when a peer seems to
 * be at its limit, so neither a restart nor a deleted commit needs to be reported to it.
 * Thread-safe.
 */
final class KeyWaitLimiter {
  private static final Duration RECOUNT_PAUSE = Duration.ofSeconds(1);
  private static final int PAGE = 1_000;

  private final Database database;
  private final InstantSource clock;
  private final MergeLimits limits;
  private final Map<String, Usage> byPeer = new HashMap<>();
  private final Set<Reservations> uncommitted = new HashSet<>();
  private Usage total = Usage.NONE;
  private @Nullable Instant counted;

  private record Usage(long commits, long bytes) {
    static final Usage NONE = new Usage(0, 0);

    Usage plus(Usage other) {
      return new Usage(commits + other.commits, bytes + other.bytes);
    }
  }

  KeyWaitLimiter(Database database, InstantSource clock, MergeLimits limits) {
    this.database = database;
    this.clock = clock;
    this.limits = limits;
  }

  /** The commits of one peer that a transaction stores. Close it after the transaction. */
  final class Reservations implements AutoCloseable {
    private final String peerId;
    private Usage usage = Usage.NONE;

    private Reservations(String peerId) {
      this.peerId = peerId;
    }

    /** Counts another commit, unless it exceeds the peer's share. Returns whether it is counted. */
    boolean tryAdd(long bytes) {
      return reserve(this, new Usage(1, bytes));
    }

    @Override
    public void close() {
      if (usage.commits > 0) {
        synchronized (KeyWaitLimiter.this) { // a running count may not see the transaction
          uncommitted.remove(this);
        }
      }
    }
  }

  Reservations begin(String peerId) {
    return new Reservations(peerId);
  }

  private synchronized boolean reserve(Reservations reservations, Usage more) {
    Instant last = counted;
    if (last == null
        || (!fits(reservations.peerId, more)
            && Duration.between(last, clock.instant()).abs().compareTo(RECOUNT_PAUSE) >= 0)) {
      recount();
    }
    if (!fits(reservations.peerId, more)) {
      return false;
    }
    add(reservations.peerId, more);
    reservations.usage = reservations.usage.plus(more);
    uncommitted.add(reservations);
    return true;
  }

  private boolean fits(String peerId, Usage more) {
    Usage own = byPeer.getOrDefault(peerId, Usage.NONE).plus(more);
    Usage all = total.plus(more);
    return own.commits <= limits.waitingCommits() - all.commits
        && own.bytes <= limits.waitingBytes() - all.bytes;
  }

  private void add(String peerId, Usage more) {
    byPeer.merge(peerId, more, Usage::plus);
    total = total.plus(more);
  }

  private void recount() {
    counted = null; // the totals are incomplete after a failure
    byPeer.clear();
    total = Usage.NONE;
    uncommitted.forEach(reservations -> add(reservations.peerId, reservations.usage));
    try (Transaction transaction = database.begin(true)) {
      PendingCommit last = null;
      do {
        List<PendingCommit> page =
            PendingCommitStore.list(transaction.local(), PendingCommit.Reason.KEYS, last, PAGE);
        page.forEach(commit -> add(commit.peerId(), new Usage(1, commit.bytes())));
        last = page.size() < PAGE ? null : page.get(PAGE - 1);
      } while (last != null);
    }
    counted = clock.instant();
  }
}
