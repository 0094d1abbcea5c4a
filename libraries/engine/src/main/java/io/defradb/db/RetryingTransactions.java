package io.defradb.db;

import io.defradb.error.DefraException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs a function in a new database transaction, commits it, and retries after a transaction
 * conflict. Thread-safe.
 *
 * @param retriesMax how often work is repeated after a conflict
 */
public record RetryingTransactions(Database database, int retriesMax) {
  /**
   * Runs {@code work} in a new transaction, which is committed when it returns. After a conflict
   * the transaction is discarded and {@code work} runs again on the new state, so it must have no
   * effects besides what it writes and returns.
   *
   * @throws DefraException TXN_CONFLICT if the last attempt conflicted, too
   */
  public <T> T transact(boolean isReadOnly, Function<Transaction, T> work) {
    Supplier<T> attempt =
        () -> {
          try (Transaction transaction = database.begin(isReadOnly)) {
            T result = work.apply(transaction);
            transaction.commit();
            return result;
          }
        };
    return isReadOnly
        ? new ConflictRetry(retriesMax).run(attempt)
        : database.evictedWrites().run(() -> database.retrying(retriesMax, attempt));
  }
}
