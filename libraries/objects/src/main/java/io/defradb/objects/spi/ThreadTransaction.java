package io.defradb.objects.spi;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Binds a transaction of one database to the thread that runs its work, so that collections that
 * were opened outside the transaction take part in it. Other threads do not inherit it.
 *
 * @param <T> the database's type of transactions
 */
public final class ThreadTransaction<T> {
  @SuppressWarnings("ThreadLocalUsage") // each database has its own transactions
  private final ThreadLocal<@Nullable T> bound = new ThreadLocal<>();

  /** Returns the calling thread's transaction; {@code null} = none. */
  public @Nullable T current() {
    return bound.get();
  }

  /** Runs work with a transaction as the calling thread's, and then restores the former one. */
  public <R extends @Nullable Object> R run(T transaction, Supplier<R> work) {
    T former = bound.get();
    bound.set(transaction);
    try {
      return work.get();
    } finally {
      if (former == null) {
        bound.remove();
      } else {
        bound.set(former);
      }
    }
  }
}
