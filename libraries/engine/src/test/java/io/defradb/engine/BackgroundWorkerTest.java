package io.defradb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackgroundWorkerTest {
  private final TaskFailures failures = new TaskFailures(Loggers.get("db"));

  private void runToItsEnd(Runnable work) throws InterruptedException {
    var started = new CountDownLatch(1);
    try (var worker = new BackgroundWorker("test", "Sorting", failures, () -> {})) {
      worker.request(() -> {
        started.countDown();
        work.run();
      });
      assertThat(started.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void givenWork_whenItThrowsAnError_thenItIsCounted() throws InterruptedException {
    runToItsEnd(() -> {
      throw new StackOverflowError();
    });

    assertThat(failures.counts()).containsEntry("Sorting", 1L);
  }

  @Test
  void givenWork_whenItIsCancelled_thenItIsNoFailure() throws InterruptedException {
    runToItsEnd(() -> {
      throw new CancellationException();
    });

    assertThat(failures.counts()).containsEntry("Sorting", 0L);
  }
}
