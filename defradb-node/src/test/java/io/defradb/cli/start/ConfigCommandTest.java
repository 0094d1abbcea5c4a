package io.defradb.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.heap.HeapLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConfigCommandTest {
  private static final Path MANUAL =
      Path.of(System.getProperty("defradb.home", "..")).resolve("docs/reference/limits.md");

  private static final int MIB = 1 << 20;

  /** The usable part of a 512 MB heap, without the survivor space that is always empty. */
  private static final long DEFAULT_HEAP_BYTES = 499L * MIB;

  private static final long LARGE_HEAP_BYTES = 4096L * MIB;

  @Test
  void givenTheHeapsOfTheManual_whenShown_thenTheManualHasTheSameBounds() throws IOException {
    Map<String, String> usual = ConfigCommand.bounds(HeapLimits.of(DEFAULT_HEAP_BYTES));
    Map<String, String> large = ConfigCommand.bounds(HeapLimits.of(LARGE_HEAP_BYTES));
    var lines = new TreeMap<String, String>();
    usual.forEach(
        (what, bound) -> lines.put(what, "| " + what + " | " + bound + " | " + large.get(what)));
    assertThat(Files.readString(MANUAL)).contains(lines.values());
  }
}
