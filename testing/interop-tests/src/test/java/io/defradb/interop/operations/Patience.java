package io.defradb.interop.operations;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/** Bounds the waits for real servers on a busy machine. */
final class Patience {
  private static final Duration LIMIT =
      Duration.ofSeconds(Long.getLong("operations.patience", 300));

  private Patience() {}

  /**
   * Returns a wait that ends early at an {@link IllegalStateException}. Other exceptions are
   * expected while a server starts, or while an erasure deletes the files of a reader.
   */
  static ConditionFactory patiently() {
    return await()
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(e -> !(e instanceof IllegalStateException));
  }

  static void eventually(ThrowingRunnable assertion) {
    patiently().untilAsserted(assertion);
  }
}
