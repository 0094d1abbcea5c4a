package io.defradb.objects.collection;

import io.defradb.objects.spi.DocumentStore;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats work after a transaction conflict, with a random delay so that writers take turns. */
final class Transactions {
  private static final int RETRIES_MAX = 99;
  private static final Backoff BACKOFF =
      new Backoff(Backoff.growing(Duration::ofMillis, Duration.ofMillis(RETRIES_MAX)).steps(), 1);

  private Transactions() {}

  static <R extends @Nullable Object> R transact(
      DocumentStore store, Function<DocumentStore, R> work) {
    return run(() -> store.transact(work));
  }

  static <R extends @Nullable Object> R run(Supplier<R> work) {
    return BACKOFF.retryConflicts(RETRIES_MAX, work);
  }
}
