package io.defradb.db.txn;

import io.defradb.db.ConflictRetry;
import io.defradb.db.overlay.LongSet;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the repetition of a conflicting transaction precedence over later commits. A long
 * transaction, or one of many writers of a document, could otherwise lose every attempt.
 *
 * <p>Commits and repetitions stand in one queue. A repetition claims the keys that its failed
 * attempt has read. It begins after the earlier entries with which it could conflict, and later
 * commits that write a claimed key wait for it. It can still lose by a key that it reads for the
 * first time. The next repetition therefore also claims what it writes, which includes a mark that
 * every change in the same collection writes.
 *
 * <p>An entry waits only for earlier entries, so there are no deadlocks. Thread-safe.
 */
final class CommitOrder {
  /** A claim ends after this time plus a multiple of the failed attempt's duration. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final int ATTEMPTS_OF_PATIENCE = 4;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /** Guarded by itself. */
  private final Set<Entry> queue = new LinkedHashSet<>();

  private final ThreadLocal<@Nullable Attempts> running = new ThreadLocal<>();

  /** A commit, or a repetition with the keys that it claims and is expected to write. */
  private static final class Entry {
    private final long[] written;
    private final @Nullable LongSet claimed;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable Long deadlineNanos;

    Entry(long[] written, @Nullable LongSet claimed) {
      this.written = written;
      this.claimed = claimed;
    }

    boolean claimsAny(long[] keys) {
      for (int i = 0; claimed != null && i < keys.length; i++) {
        if (claimed.contains(keys[i])) {
          return true;
        }
      }
      return false;
    }

    boolean isPending() {
      Long deadline = deadlineNanos;
      return ended.getCount() > 0 && (deadline == null || System.nanoTime() - deadline < 0);
    }
  }

  /** The attempts of one piece of work. Only its thread uses it. */
  private static final class Attempts {
    private @Nullable StoreTransaction conflicted;
    private @Nullable Entry claim;
    private int claims;
  }

  /** Implements {@link io.defradb.db.Database#retrying}. */
  <T extends @Nullable Object> T retrying(int retriesMax, Supplier<T> work) {
    Attempts outer = running.get();
    if (outer != null && outer.claim != null) { // nested work has the place of the outer claim
      return new ConflictRetry(retriesMax).run(work);
    }
    var attempts = new Attempts();
    running.set(attempts);
    try {
      return new ConflictRetry(retriesMax).run(() -> attempt(attempts, work));
    } finally {
      running.set(outer);
    }
  }

  private <T extends @Nullable Object> T attempt(Attempts attempts, Supplier<T> work) {
    try {
      claim(attempts);
      return work.get();
    } finally {
      leave(attempts.claim);
      attempts.claim = null;
    }
  }

  /** Claims the keys of the failed attempt, if there is one, and waits for the claim's turn. */
  private void claim(Attempts attempts) {
    StoreTransaction failed = attempts.conflicted;
    if (failed == null) {
      return;
    }
    attempts.conflicted = null;
    long tookNanos = System.nanoTime() - failed.beganNanos();
    LongSet keys = failed.overlay().reads();
    if (++attempts.claims > 1) {
      for (long key : failed.written()) {
        keys.add(key);
      }
    }
    var claim = new Entry(failed.written(), keys);
    attempts.claim = claim;
    await(claim, it -> it.claimsAny(claim.written) || claim.claimsAny(it.written), failed);
    claim.deadlineNanos = System.nanoTime() + PATIENCE.toNanos() + ATTEMPTS_OF_PATIENCE * tookNanos;
  }

  /** Runs the commit of a transaction after the repetitions that it would defeat. */
  void commit(StoreTransaction transaction, Runnable commit) {
    Attempts attempts = running.get();
    Entry claim = attempts == null ? null : attempts.claim;
    long[] written = transaction.written();
    Entry place = claim == null ? new Entry(written, null) : claim;
    try {
      await(place, it -> it.claimsAny(written), transaction);
      commit.run();
    } catch (DefraException failure) {
      if (attempts != null && failure.code() == ErrorCode.TXN_CONFLICT) {
        attempts.conflicted = transaction;
      }
      throw failure;
    } finally {
      if (claim == null) {
        leave(place);
      }
    }
  }

  /** Queues an entry unless it is queued, and waits for some earlier ones. Throws BUSY. */
  private void await(Entry own, Predicate<Entry> isAwaited, StoreTransaction waiting) {
    List<Entry> earlier = new ArrayList<>();
    synchronized (queue) {
      queue.add(own);
      for (Entry entry : queue) {
        if (entry == own) {
          break;
        } else if (entry.claimed != null || own.claimed != null) {
          earlier.add(entry);
        }
      }
    }
    try {
      for (Entry entry : earlier) {
        boolean isOpen = entry.isPending() && isAwaited.test(entry);
        while (isOpen) {
          waiting.waiting();
          isOpen =
              !entry.ended.await(CHECK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)
                  && entry.isPending();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DefraException(ErrorCode.BUSY, "the write was interrupted behind another one", e);
    }
  }

  private void leave(@Nullable Entry entry) {
    if (entry != null) {
      synchronized (queue) {
        queue.remove(entry);
      }
      entry.ended.countDown();
    }
  }
}
