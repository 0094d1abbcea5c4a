package io.defradb.embedded;

import io.defradb.api.PublicApi;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.spi.ThreadTransaction;
import io.defradb.objects.spi.TransactionScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of the embedded database, whose requests are committed together or not at all. They
 * see the database as it was when the transaction began, and their own changes.
 *
 * <p>A request that fails changes nothing, and the transaction remains usable. Only one that is too
 * large for the memory must be closed then. A failure cannot be overlooked: {@link #commit} is
 * rejected unless the program has read the errors of each failed response. Its methods may be
 * called by several threads, which wait for each other.
 */
@PublicApi
public final class EmbeddedTransaction extends DatabaseSession implements OpenResources.Resource {
  private final Transaction transaction;
  private final OpenResources open;
  private final ThreadTransaction<EmbeddedTransaction> threads;
  private final TransactionScope scope = new TransactionScope();
  private final List<GraphqlResponse> failures = new ArrayList<>();
  private volatile boolean areErrorsThrown;
  private boolean isEnded;

  /** The number of running calls of {@link #nest}. */
  private final AtomicInteger nestedCalls = new AtomicInteger();

  EmbeddedTransaction(
      RequestServices services,
      Transaction transaction,
      OpenResources open,
      ThreadTransaction<EmbeddedTransaction> threads) {
    super(services);
    this.transaction = transaction;
    this.open = open;
    this.threads = threads;
  }

  TransactionScope scope() {
    return scope;
  }

  /** Runs work in which all requests of this thread to the database join this transaction. */
  <T extends @Nullable Object> T join(Supplier<T> work) {
    return threads.run(this, () -> scope.nest(work));
  }

  /** Runs the work of a nested {@code transact}, which must not commit the outer work. */
  <T extends @Nullable Object> T nest(Function<EmbeddedTransaction, T> work) {
    nestedCalls.incrementAndGet();
    try {
      return join(() -> throwingErrors(work));
    } finally {
      nestedCalls.decrementAndGet();
    }
  }

  /** Runs work in which {@link #execute} throws errors instead of returning them. */
  <T extends @Nullable Object> T throwingErrors(Function<EmbeddedTransaction, T> work) {
    boolean wereThrown = areErrorsThrown;
    areErrorsThrown = true;
    try {
      return work.apply(this);
    } finally {
      areErrorsThrown = wereThrown;
    }
  }

  /**
   * Stores all changes and ends the transaction.
   *
   * @throws TransactionConflictException if others have changed a document that this transaction
   *     has read; nothing was stored
   * @throws DefraException if the changes cannot be stored, or if {@link #execute} has returned
   *     errors that were not read; nothing was stored
   * @throws IllegalStateException in a {@code transact} that has joined an outer transaction
   */
  public void commit() {
    if (nestedCalls.get() > 0) {
      throw new IllegalStateException(
          "nested work cannot commit; the outer transaction commits when its work returns");
    }
    try {
      use(() -> {
        isEnded = true;
        requireFailuresInspected();
        scope.requireComplete();
        transaction.commit();
      });
    } catch (DefraException failure) {
      throw TransactionConflictException.translate(failure);
    } finally {
      close();
    }
  }

  private void requireFailuresInspected() {
    for (GraphqlResponse failure : failures) {
      if (!failure.isInspected()) {
        throw new DefraException(
            ErrorCode.INVALID_REQUEST,
            "nothing was committed, because a request of the transaction failed; to commit the"
                + " others, call errors() on its response",
            "Errors",
            String.join("\n", failure.errors()));
      }
    }
  }

  @Override
  synchronized void onFailure(GraphqlResponse response, ErrorCode code) {
    if (areErrorsThrown) {
      throw new DefraException(code, String.join("\n", response.errors()));
    }
    failures.removeIf(GraphqlResponse::isInspected);
    failures.add(response);
  }

  @Override
  <T> T run(boolean isReadOnly, Function<Transaction, T> work) {
    var result = new AtomicReference<T>();
    Runnable request = () -> result.set(work.apply(transaction));
    use(isReadOnly ? request : () -> transaction.catalog().atomically(request));
    if (!isReadOnly) {
      scope.noteWrite();
    }
    return Objects.requireNonNull(result.get());
  }

  private void use(Runnable request) {
    open.use(() -> {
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
