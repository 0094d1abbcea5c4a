package io.defradb.db;

import io.defradb.error.DefraException;
import io.defradb.retry.Backoff;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a transaction that conflicts with another one. There is no pause between attempts: the
 * other transaction is committed when the conflict is detected, so the next attempt reads its
 * result.
 *
 * @param retriesMax attempts after the first one
 */
public record ConflictRetry(int retriesMax) {
  /** The limit for the node's own transactions. Clients' requests have a configured one. */
  public static final ConflictRetry OWN = new ConflictRetry(20);

  /**
   * Runs {@code work}, which opens a transaction, commits and closes it. After a conflict it runs
   * again, so it must have no effects besides what it writes and returns.
   *
   * @throws DefraException TXN_CONFLICT if the last attempt conflicted, too
   */
  public <T extends @Nullable Object> T run(Supplier<T> work) {
    return Backoff.NONE.retryConflicts(retriesMax, work);
  }

  /** Runs {@code work} as {@link #run} does, without a result. */
  public void execute(Runnable work) {
    run(() -> {
      work.run();
      return true;
    });
  }

  /** Makes a change in a transaction of its own and commits it, as {@link #run} does. */
  public void commit(Database database, Consumer<Transaction> change) {
    execute(() -> {
      try (Transaction transaction = database.begin(false)) {
        change.accept(transaction);
        transaction.commit();
      }
    });
  }
}
