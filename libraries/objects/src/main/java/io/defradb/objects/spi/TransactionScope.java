package io.defradb.objects.spi;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the work that has joined one transaction. Nested work cannot be undone alone, so if it
 * fails after a write, the transaction can only be rolled back. Thread-safe.
 */
public final class TransactionScope {
  private final AtomicLong writes = new AtomicLong();
  private final Map<Class<?>, Runnable> typeSetups = new ConcurrentHashMap<>();
  private final Set<String> queried = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Throwable nestedFailure;

  /** Records that a request has changed data in the transaction. */
  public void noteWrite() {
    writes.incrementAndGet();
  }

  /** Records a query, on whose result a later save in its collection may depend. */
  public void noteQuery(String collection) {
    queried.add(collection);
  }

  public boolean hasQueried(String collection) {
    return queried.contains(collection);
  }

  /** Runs work that must be committed completely or not at all. */
  public <R extends @Nullable Object> R nest(Supplier<R> work) {
    long before = writes.get();
    try {
      return work.get();
    } catch (RuntimeException | Error failure) {
      if (writes.get() != before) {
        nestedFailure = failure;
      }
      throw failure;
    }
  }

  /**
   * Checks that the transaction may be committed.
   *
   * @throws DefraException INVALID_REQUEST if nested work has made only a part of its changes
   */
  public void requireComplete() {
    Throwable failure = nestedFailure;
    if (failure != null) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "nothing was committed, because a nested transaction failed after a write; run it outside"
              + " this transaction if it may fail alone",
          failure);
    }
  }

  /** Registers the setup of a class's type, whose collection outlives the transaction. */
  public void keepType(Class<?> type, Runnable setup) {
    typeSetups.put(type, setup);
  }

  /** Repeats the registered setups after a rollback, and adds their failures to its cause. */
  public void restoreTypes(Throwable cause) {
    for (Runnable setup : typeSetups.values()) {
      try {
        setup.run();
      } catch (RuntimeException failure) {
        cause.addSuppressed(failure);
      }
    }
  }
}
