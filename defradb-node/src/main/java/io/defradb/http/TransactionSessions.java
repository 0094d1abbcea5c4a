package io.defradb.http;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry of the database transactions that HTTP clients keep open across requests: assigns
 * their IDs, looks them up and expires idle ones. Safe for use by many threads.
 */
public final class TransactionSessions implements AutoCloseable {
  /** The smallest ID of a node, so that a small number never names a transaction by accident. */
  public static final int ID_MIN = 1_000_000;

  /**
   * The limit of open transactions, without reserves. It is far below the database's, so that
   * abandoned ones cannot stop the node.
   */
  private static final int OPEN_MAX = 1024;

  private final Database database;
  private final long idleNanos;
  private final RetryingTransactions transactions;
  private final LongSupplier nanoClock;
  private final AtomicLong nextId;
  private final Map<Long, TransactionSession> open = new ConcurrentHashMap<>();

  /**
   * @param idleMax how long a transaction may stay open without a request
   * @param retriesMax how often a request's own transaction is retried after a conflict
   * @param nanoClock monotonic, in nanoseconds
   * @param firstId the first ID to assign: at least {@link #ID_MIN}, and far from the IDs of the
   *     node's other runs
   */
  public TransactionSessions(
      Database database, Duration idleMax, int retriesMax, LongSupplier nanoClock, long firstId) {
    this.database = database;
    this.nanoClock = nanoClock;
    this.idleNanos = idleMax.toNanos();
    this.transactions = new RetryingTransactions(database, retriesMax);
    this.nextId = new AtomicLong(firstId);
  }

  /**
   * Opens a transaction that later requests find by its ID.
   *
   * @param opener the only caller that may use it, unless anonymous
   * @throws DefraException BUSY if too many are open
   */
  public TransactionSession open(boolean isReadOnly, CallerQuota opener) {
    opener.require("transactions", open.size(), OPEN_MAX); // concurrent requests may exceed it
    Transaction transaction = database.begin(isReadOnly);
    var session =
        new TransactionSession(
            this, nextId.getAndIncrement(), transaction, opener.principal(), nanoClock);
    open.put(session.id(), session);
    return session;
  }

  /** See {@link Database#sync}. */
  void sync() {
    database.sync();
  }

  /** Begins a transaction for one request. */
  Transaction begin(boolean isReadOnly) {
    return database.begin(isReadOnly);
  }

  /** Runs work in a transaction of its own, see {@link RetryingTransactions#transact}. */
  <T> T transact(boolean isReadOnly, Function<Transaction, T> work) {
    return transactions.transact(isReadOnly, work);
  }

  /**
   * Returns the transaction that a request names, or {@code null} if the ID is missing. An ID that
   * is not open yields a closed session, so that the request fails instead of running outside of a
   * transaction.
   */
  public @Nullable TransactionSession find(@Nullable String id) {
    if (id == null) {
      return null;
    }
    try {
      return Objects.requireNonNullElseGet(open.get(Long.parseLong(id)), this::closed);
    } catch (NumberFormatException invalid) {
      return closed();
    }
  }

  private TransactionSession closed() {
    return new TransactionSession(this, 0, null, Principal.ANONYMOUS, nanoClock);
  }

  void forget(TransactionSession session) {
    open.remove(session.id());
  }

  /** Returns the open transactions, the oldest first. */
  public List<TransactionSession.Summary> list() {
    return open.values().stream()
        .map(TransactionSession::summary)
        .sorted(Comparator.comparingLong(TransactionSession.Summary::id))
        .toList();
  }

  /** Discards idle transactions. */
  public void sweep() {
    for (TransactionSession session : open.values()) {
      if (session.enterIfIdle(idleNanos)) {
        session.close();
        session.leave();
      }
    }
  }

  /** Discards all transactions. */
  @Override
  public void close() {
    open.values().forEach(TransactionSession::close);
  }
}
