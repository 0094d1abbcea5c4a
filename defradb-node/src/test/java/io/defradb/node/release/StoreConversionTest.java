package io.defradb.node.release;

import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.file.FileTrees;
import io.defradb.node.outage.LoopDisk;
import io.defradb.node.testing.StoredDigests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An encrypted sample store of an older format is converted while its node is interrupted. When a
 * conversion ends before enough interruptions, another one begins with a new copy of the sample.
 */
@Tag("slow")
class StoreConversionTest {
  private static final int CONVERSIONS_MAX = 20;
  private static final String STARTED = "Providing HTTP API";
  private static final String BEGUN = "Converting the index of blocks";
  private static final String ENDED = "no longer have the former index";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Path root;

  /** Ends a node abruptly. */
  private interface Interruption {
    void apply(NodeProcess node) throws Exception;
  }

  @ParameterizedTest
  @ValueSource(strings = {"1-sealed", "2-sealed"})
  void givenAKillDuringTheConversion_thenNothingIsLostAndNoFileHasADigest(String sample)
      throws Throwable {
    root = folder.resolve("node");
    convert(sample, 1, () -> {}, NodeProcess::close);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"1-sealed", "2-sealed"})
  void givenKillsInAllSteps_thenNothingIsLostAndNoFileHasADigest(String sample) throws Throwable {
    root = folder.resolve("node");
    convert(sample, 10, () -> {}, NodeProcess::close);
  }

  @Tag("long")
  @Test
  void givenPowerCutsInAllSteps_thenNothingIsLostAndNoFileHasADigest() throws Throwable {
    try (var disk = new LoopDisk(folder)) {
      root = disk.folder().resolve("node");
      convert(
          "2-sealed",
          10,
          disk::restorePower,
          node -> {
            disk.cutPower(node.pid(), List.of());
            node.close();
            disk.restorePower();
          });
    }
  }

  private void convert(String sample, int wanted, Executable flush, Interruption interruption)
      throws Throwable {
    SampleStore.lens("{}");
    var reads = new RecordedReads(SampleFiles.STORES.resolve(sample + ".txt"));
    var digests = new StoredDigests(reads.responses());
    int interruptions = 0;
    for (int conversions = 0; interruptions < wanted; conversions++) {
      assertThat(conversions).as("conversions that were too quick").isLessThan(CONVERSIONS_MAX);
      FileTrees.delete(root);
      SampleFiles.unpack(SampleFiles.STORES.resolve(sample + ".zip"), root);
      assertThat(digests.foundIn(root)).isNotEmpty();
      flush.execute();
      try (var node = new NodeProcess(root)) {
        boolean isConverting = startConverting(node);
        for (int changes = 0;
            isConverting && interruptions < wanted && awaitChanges(node, changes);
            changes++) {
          interruption.apply(node);
          isConverting = startConverting(node);
          interruptions += isConverting ? 1 : 0;
        }
        if (isConverting) {
          poll(Duration.ofMinutes(2)).until(() -> hasLogged(node, ENDED));
        }
        node.awaitStarted();
        reads.check(new SampleStore(node.host()));
        node.create(NOBODY, "Author", "name:'Cy'");
        node.assertIntact();
        node.stop();
      }
      assertThat(digests.foundIn(root)).isEmpty();
    }
  }

  /** Returns false if the last run has completed the conversion just before it was interrupted. */
  private static boolean startConverting(NodeProcess node) throws IOException {
    Files.deleteIfExists(node.log());
    node.launch("--document-acp-type", "local");
    poll(Duration.ofMinutes(2)).until(() -> hasLogged(node, STARTED) || hasLogged(node, BEGUN));
    try {
      poll(Duration.ofSeconds(10)).until(() -> hasLogged(node, BEGUN));
      return true;
    } catch (ConditionTimeoutException complete) {
      return false;
    }
  }

  /** Waits until the store's files have changed so often. Returns false if the conversion ends. */
  private boolean awaitChanges(NodeProcess node, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      List<String> before = fileSizes();
      poll(Duration.ofMinutes(2))
          .until(() -> hasLogged(node, ENDED) || !fileSizes().equals(before));
    }
    return !hasLogged(node, ENDED);
  }

  private List<String> fileSizes() throws IOException {
    try (Stream<Path> files = Files.list(root.resolve("data"))) {
      return files.sorted().map(file -> file + " " + file.toFile().length()).toList();
    }
  }

  private static ConditionFactory poll(Duration limit) {
    return await().atMost(limit).pollInterval(Duration.ofMillis(1));
  }

  private static boolean hasLogged(NodeProcess node, String text) throws IOException {
    return Files.readString(node.log()).contains(text);
  }
}
