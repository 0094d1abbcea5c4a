package io.defradb.objects.collection;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.spi.DocumentStore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats work after a transaction conflict, with a random delay so that writers take turns. */
final class Retries {
  private static final int ATTEMPTS_MAX = 100;

  private Retries() {}

  static <R extends @Nullable Object> R transact(
      DocumentStore store, Function<DocumentStore, R> work) {
    return run(() -> store.transact(work));
  }

  static <R extends @Nullable Object> R run(Supplier<R> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        return work.get();
      } catch (DefraException failure) {
        if (failure.code() != ErrorCode.TXN_CONFLICT || attempt == ATTEMPTS_MAX) {
          throw failure;
        }
        LockSupport.parkNanos(
            ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(attempt)));
      }
    }
  }
}
