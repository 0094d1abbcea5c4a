package io.defradb.db;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets a write of an evicted document succeed, by fetching the document and writing again. */
@FunctionalInterface
public interface EvictedWrites {
  /** The time for which one write waits for its documents. */
  Duration WAIT_MAX = Duration.ofSeconds(20);

  /**
   * Fetches the document that a DOCUMENT_EVICTED names, and returns whether it is back. Throws BUSY
   * if it is still on its way after {@code patience}.
   */
  boolean bringBack(DefraException eviction, Duration patience);

  /** Runs work that opens and closes its transaction, and repeats it for each returned document. */
  default <T extends @Nullable Object> T run(Supplier<T> work) {
    long began = System.nanoTime();
    for (Map<String, Object> last = Map.of(); ; ) {
      try {
        return work.get();
      } catch (DefraException failure) {
        if (failure.code() != ErrorCode.DOCUMENT_EVICTED
            || failure.context().equals(last)
            || !bringBack(failure, WAIT_MAX.minusNanos(System.nanoTime() - began))) {
          throw failure;
        }
        last = failure.context();
      }
    }
  }
}
