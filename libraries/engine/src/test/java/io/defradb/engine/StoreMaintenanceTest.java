package io.defradb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreMaintenanceTest {
  @ParameterizedTest
  @CsvSource({"STORAGE_FULL, false", "STORAGE_FAILED, true"})
  void givenATaskThatFails_thenItIsRepeated_andOnlyAFullDiskIsNotCounted(
      ErrorCode code, boolean isCounted) throws InterruptedException {
    var failures = new TaskFailures(Loggers.get("db"));
    var runs = new CountDownLatch(2);

    try (var maintenance = new StoreMaintenance(failures)) {
      maintenance.every(
          "Writing",
          Duration.ofMillis(1),
          () -> {
            runs.countDown();
            throw new DefraException(code, "it cannot write");
          });
      assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
    }

    assertThat(failures.counts().get("Writing") > 0).isEqualTo(isCounted);
  }
}
