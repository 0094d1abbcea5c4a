package io.defradb.embedded;

import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * A transaction of the embedded database, whose requests are committed together or not at all. They
 * see the database as it was when the transaction began, and their own changes.
 *
 * <p>A request that fails changes nothing, and the transaction remains usable. Only one that is too
 * large for the memory must be closed then. Its methods may be called by several threads, which
 * wait for each other.
 */
public final class EmbeddedTransaction extends DatabaseSession implements OpenResources.Resource {
  private final Transaction transaction;
  private final OpenResources open;
  private boolean isEnded;

  EmbeddedTransaction(RequestServices services, Transaction transaction, OpenResources open) {
    super(services);
    this.transaction = transaction;
    this.open = open;
  }

  /**
   * Stores all changes and ends the transaction.
   *
   * @throws TransactionConflictException if others have changed a document that this transaction
   *     has read; nothing was stored
   * @throws DefraException if the changes cannot be stored; nothing was stored
   */
  public void commit() {
    try {
      use(
          () -> {
            isEnded = true;
            transaction.commit();
          });
    } catch (DefraException failure) {
      throw TransactionConflictException.translate(failure);
    } finally {
      close();
    }
  }

  @Override
  <T> T run(boolean isReadOnly, Function<Transaction, T> work) {
    var result = new AtomicReference<T>();
    Runnable request = () -> result.set(work.apply(transaction));
    use(isReadOnly ? request : () -> transaction.catalog().atomically(request));
    return Objects.requireNonNull(result.get());
  }

  private void use(Runnable request) {
    open.use(
        () -> {
          synchronized (this) {
            if (isEnded) {
              throw new IllegalStateException("the transaction has ended");
            }
            request.run();
            return this;
          }
        });
  }

  /** Discards the changes unless they were committed. It may be called repeatedly. */
  @Override
  public synchronized void close() {
    isEnded = true;
    transaction.close();
    open.remove(this);
  }
}
