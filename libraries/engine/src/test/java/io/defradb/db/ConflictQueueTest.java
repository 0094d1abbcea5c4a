package io.defradb.db;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ConflictQueueTest {
  private final ConflictQueue queue = new ConflictQueue(() -> 0);
  private final AtomicInteger counter = new AtomicInteger();

  @Test
  void givenManyWritersOfOneValue_whenEachHasFiveRetries_thenAllSucceed() throws Exception {
    ExecutorService writers = Executors.newFixedThreadPool(64);
    try {
      Callable<Integer> write = () -> queue.run(5, this::increment);
      for (Future<Integer> result : writers.invokeAll(Collections.nCopies(2_000, write))) {
        result.get();
      }
    } finally {
      writers.shutdownNow();
    }

    assertThat(counter).hasValue(2_000);
  }

  @Test
  void givenEndlessConflicts_whenTheRetriesAreUsed_thenTheConflictIsThrown() {
    assertThatThrownBy(() ->
            queue.run(
                2,
                () -> {
                  counter.incrementAndGet();
                  throw conflict();
                }))
        .hasMessage("conflict");
    assertThat(counter).hasValue(3);
  }

  private int increment() {
    int read = counter.get();
    Thread.yield();
    if (!counter.compareAndSet(read, read + 1)) {
      throw conflict();
    }
    return read;
  }

  private static DefraException conflict() {
    return new DefraException(ErrorCode.TXN_CONFLICT, "conflict");
  }
}
