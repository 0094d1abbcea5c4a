package io.defradb.connect.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerFileTest {
  @ParameterizedTest
  @CsvSource({
    "Distributed, enabled, true",
    "Distributed, preparing, false",
    "Standalone, enabled, false"
  })
  void givenTheSettingForExactlyOnce_whenRead_thenItCountsOnlyInADistributedWorker(
      String mode, String support, boolean isExactlyOnce, @TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("worker.properties"), "exactly.once.source.support=" + support);
    String command = System.setProperty("sun.java.command", "cli.Connect" + mode + " " + file);
    try {
      assertThat(WorkerFile.sendsExactlyOnce()).isEqualTo(isExactlyOnce);
      assertThat(WorkerFile.sendsAtLeastOnce()).isNotEqualTo(isExactlyOnce);
    } finally {
      System.setProperty("sun.java.command", command);
    }
  }
}
