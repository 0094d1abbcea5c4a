package io.defradb.http;

import io.defradb.acp.CollectionRights;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A database transaction that an HTTP client opened explicitly and that stays open across requests,
 * which refer to it by ID. Its requests run one after the other, in the order of arrival. Safe for
 * use by many threads.
 */
public final class TransactionSession {
  private static final int WAITING_MAX = 64;
  private static final int COMMIT_CHECKS_MAX = 256;

  private final TransactionSessions sessions;
  private final long id;
  private final Principal opener;
  private final LongSupplier nanoClock;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private final Map<Object, Runnable> commitChecks = new ConcurrentHashMap<>();
  private volatile CollectionRights openerRights = CollectionRights.ALL; // at its last request

  private @Nullable Transaction transaction; // null after close
  private boolean isBusy;
  private boolean isInvalidated;
  private long lastUsedNanos;
  private final long openedNanos;
  private final boolean isReadOnly;

  /**
   * The state of a transaction, for administrators.
   *
   * @param user the opener; empty = anonymous
   * @param idle zero while a request runs
   */
  public record Summary(long id, String user, boolean isReadOnly, Duration age, Duration idle) {}

  private record UsedPermission(Principal caller, Permission permission) {}

  /**
   * @param transaction {@code null} = closed
   */
  TransactionSession(
      TransactionSessions sessions,
      long id,
      @Nullable Transaction transaction,
      Principal opener,
      LongSupplier nanoClock) {
    this.sessions = sessions;
    this.id = id;
    this.transaction = transaction;
    this.opener = opener;
    this.nanoClock = nanoClock;
    this.lastUsedNanos = nanoClock.getAsLong();
    this.openedNanos = lastUsedNanos;
    this.isReadOnly = transaction != null && transaction.isReadOnly();
  }

  public long id() {
    return id;
  }

  /**
   * Returns whether a principal may use the transaction. IDs are sequential, so other callers could
   * guess them.
   */
  public boolean serves(Principal principal) {
    return opener.isAnonymous() || opener.equals(principal);
  }

  /** Returns the transaction, for the request whose turn it is. */
  synchronized Transaction transaction() {
    if (transaction == null) {
      throw invalid();
    }
    if (isInvalidated) {
      throw invalidated("transaction discarded");
    }
    return transaction;
  }

  /**
   * Runs a request's work in the transaction. If the node is too busy to complete work that writes,
   * it is unknown how much of it is done. The transaction is then unusable, as after a conflict, so
   * that no client repeats the work in it. It is also unusable after work that has changed some
   * documents and then failed, so that half of a request is never committed.
   */
  <T> T run(boolean isReadOnly, Function<Transaction, T> work) {
    Transaction open = transaction();
    long commitsBefore = open.commitCount();
    try {
      return work.apply(open);
    } catch (DefraException failure) {
      if (open.commitCount() != commitsBefore) {
        invalidate();
      }
      if (isReadOnly || failure.code() != ErrorCode.BUSY) {
        throw failure;
      }
      invalidate();
      throw new DefraException(
          ErrorCode.TXN_NOT_FOUND,
          "transaction discarded: the node was too busy to complete a change in it, open a new one",
          failure);
    }
  }

  /**
   * Registers the check of a permission that a request in this transaction has used. The commit
   * repeats it, so that an administrator whose relation is revoked cannot complete a change.
   *
   * @throws DefraException INVALID_REQUEST if too many callers share the transaction
   */
  public void checkAtCommit(Principal caller, Permission permission, Runnable check) {
    addCheck(new UsedPermission(caller, permission), check);
  }

  /**
   * Makes the commit fail if a caller of this transaction has lost its key or a part of its roles.
   * Only a newer token shows that an OIDC provider has removed a role.
   */
  public void checkAtCommit(Credentials caller) {
    if (isReadOnly) {
      return;
    }
    Principal principal = caller.principal();
    BooleanSupplier isUnrevoked = caller.isUnrevoked();
    addCheck(
        isUnrevoked,
        () -> {
          if (!isUnrevoked.getAsBoolean() || !principal.rights().isWithin(openerRights)) {
            invalidate();
            throw new DefraException(
                ErrorCode.FORBIDDEN,
                "transaction discarded: rights of its caller were revoked while it was open");
          }
        });
    if (!opener.isAnonymous()) {
      openerRights = principal.rights();
    }
  }

  private void addCheck(Object used, Runnable check) {
    if (commitChecks.size() >= COMMIT_CHECKS_MAX && !commitChecks.containsKey(used)) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "too many identities administer the node or write in this transaction: open another one");
    }
    commitChecks.putIfAbsent(used, check);
  }

  /** Commits the transaction. After a conflict only {@link #close} works. */
  public void commit() {
    synchronized (this) {
      if (transaction != null && isInvalidated) {
        throw invalidated("Trying to commit a discarded txn");
      }
    }
    commitChecks.values().forEach(Runnable::run);
    try {
      transaction().stampEnd();
      transaction().commit();
    } catch (DefraException failure) {
      if (failure.code() == ErrorCode.TXN_CONFLICT) {
        invalidate();
      }
      throw failure;
    }
    close();
  }

  /** Makes the transaction unusable, so that a half-done change in it is never committed. */
  public synchronized void invalidate() {
    isInvalidated = true;
  }

  private static DefraException invalidated(String text) {
    return new DefraException(ErrorCode.TXN_NOT_FOUND, text);
  }

  /** Discards the transaction for its client. Throws TXN_NOT_FOUND if it has already ended. */
  public void discard() {
    synchronized (this) {
      if (transaction == null) {
        throw invalid();
      }
    }
    close();
  }

  synchronized Summary summary() {
    long now = nanoClock.getAsLong();
    return new Summary(
        id,
        opener.did(),
        isReadOnly,
        Duration.ofNanos(now - openedNanos),
        Duration.ofNanos(isBusy ? 0 : now - lastUsedNanos));
  }

  /**
   * Discards the transaction as soon as its running request has ended. Waiting requests fail.
   *
   * @return completes with false if that request has committed or discarded it
   */
  public CompletableFuture<Boolean> cancel() {
    var result = new CompletableFuture<Boolean>();
    Runnable turn =
        () -> {
          boolean wasOpen = isOpen();
          close();
          result.complete(wasOpen);
          leave();
        };
    synchronized (this) {
      isInvalidated = true;
      if (isBusy) {
        waiting.addFirst(turn);
        return result;
      }
      isBusy = true;
    }
    turn.run();
    return result;
  }

  private synchronized boolean isOpen() {
    return transaction != null;
  }

  /** Discards what was not committed. It may be called repeatedly. */
  public void close() {
    Transaction closing;
    synchronized (this) {
      closing = transaction;
      transaction = null;
    }
    if (closing != null) {
      sessions.forget(this);
      closing.close();
    }
  }

  /**
   * Runs {@code turn} now or when the earlier requests have ended.
   *
   * @return false if too many requests are waiting
   */
  public boolean enter(Runnable turn) {
    synchronized (this) {
      if (isBusy) {
        return waiting.size() < WAITING_MAX && waiting.add(turn);
      }
      isBusy = true;
    }
    turn.run();
    return true;
  }

  /** Ends the turn of a request. */
  public void leave() {
    Runnable next;
    synchronized (this) {
      lastUsedNanos = nanoClock.getAsLong();
      next = waiting.poll();
      isBusy = next != null;
    }
    if (next != null) {
      next.run();
    }
  }

  /** Takes the turn if the transaction was idle for that long. */
  synchronized boolean enterIfIdle(long idleNanos) {
    if (isBusy || nanoClock.getAsLong() - lastUsedNanos < idleNanos) {
      return false;
    }
    isBusy = true;
    return true;
  }

  public static DefraException invalid() {
    return new DefraException(ErrorCode.TXN_NOT_FOUND, "invalid transaction id");
  }
}
