package io.defradb.node.release;

import static io.defradb.node.release.NodeProgram.RELEASE_0_1_0;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.file.FileTrees;
import io.defradb.node.outage.LoopDisk;
import io.defradb.node.testing.Findings;
import io.defradb.node.testing.StoredDigests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The encrypted store of a release is converted while its node is written to and interrupted. When
 * a conversion ends before enough interruptions, another one begins with a copy of the old store.
 */
@Tag("slow")
@Tag("long")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class StoreConversionTest {
  private static final int DOCUMENTS = 10_000;
  private static final int BATCH = 1_000;
  private static final int INTERRUPTIONS = 20;

  /** Each interruption of a conversion comes this many writes later, so that all steps are hit. */
  private static final int WRITES_STEP = 3;

  private static final String BEGUN = "Converting the index of blocks";
  private static final String ENDED = "no longer have the former index";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Path root;
  private JsonNode sample;
  private long count;

  /** Ends a node abruptly. */
  private interface Interruption {
    void apply(NodeProcess node) throws Exception;
  }

  static List<NodeProgram> releases() {
    return List.of(RELEASE_0_1_0, NodeProgram.RELEASE_0_2_0);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void givenKillsDuringTheConversion_thenNothingIsLostAndNoFileHasADigest(NodeProgram release)
      throws Throwable {
    root = folder.resolve("node");
    convert(release, () -> {}, NodeProcess::close);
  }

  @Test
  void givenPowerCutsDuringTheConversion_thenNothingIsLostAndNoFileHasADigest() throws Throwable {
    try (var disk = new LoopDisk(folder)) {
      root = disk.folder().resolve("node");
      convert(
          NodeProgram.RELEASE_0_2_0,
          disk::restorePower,
          node -> {
            disk.cutPower(node.pid(), List.of());
            node.close();
            disk.restorePower();
          });
    }
  }

  private void convert(NodeProgram release, Executable flush, Interruption interruption)
      throws Throwable {
    Path old = folder.resolve("old");
    fill(release, old);
    var digests = new StoredDigests(sample);
    assertThat(digests.foundIn(old)).hasSizeGreaterThan(1_000);

    int interruptions = 0;
    int conversions = 0;
    for (; interruptions < INTERRUPTIONS; conversions++) {
      assertThat(conversions).as("conversions that were too quick").isLessThan(INTERRUPTIONS);
      FileTrees.delete(root);
      try (Stream<Path> files = Files.walk(old)) {
        for (Path file : files.toList()) {
          Files.copy(file, root.resolve(old.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
      flush.execute();
      count = DOCUMENTS;
      try (var node = new NodeProcess(release, root)) {
        for (int writes = 0;
            startConverting(node) && write(node, writes, interruptions < INTERRUPTIONS);
            writes += WRITES_STEP) {
          interruption.apply(node);
          interruptions++;
        }
        check(node);
        node.stop();
      }
      assertThat(digests.foundIn(root)).isEmpty();
    }
    System.out.printf("%d interruptions in %d conversions%n", interruptions, conversions);
  }

  private void fill(NodeProgram release, Path old) throws Exception {
    try (var node = new NodeProcess(release, old)) {
      node.start("--no-signing");
      node.addSchema("type Reading {n: Int a: Int b: Int c: Int d: Int}");
      for (int from = 0; from < DOCUMENTS; from += BATCH) {
        String documents =
            IntStream.range(from, from + BATCH)
                .mapToObj("{'n':%1$d,'a':%1$d,'b':%1$d,'c':%1$d,'d':%1$d}"::formatted)
                .collect(Collectors.joining(",", "[", "]"));
        node.send("POST", "/collections/Reading", documents);
      }
      sample = node.graphql("{Reading(limit:200){n _version{cid links{cid}}}}");
      node.stop();
    }
  }

  /** Returns false if the last run has completed the conversion just before it was interrupted. */
  private boolean startConverting(NodeProcess node) throws IOException {
    Files.deleteIfExists(logFile());
    node.startUpgraded("--durability", "sync");
    try {
      awaitLog(BEGUN, Duration.ofSeconds(20));
      return true;
    } catch (ConditionTimeoutException complete) {
      return false;
    }
  }

  /** Creates documents, and returns whether to interrupt. Otherwise it awaits the end. */
  private boolean write(NodeProcess node, int writes, boolean isInterruptionWanted)
      throws Exception {
    for (int i = 0; i < writes; i++) {
      node.create(NOBODY, "Reading", "n:" + count++);
    }
    if (!isInterruptionWanted) {
      awaitLog(ENDED, Duration.ofMinutes(5));
    }
    return !Files.readString(logFile()).contains(ENDED);
  }

  private void check(NodeProcess node) throws Exception {
    assertThat(node.graphql("{_sum(Reading:{field:n})}").get("_sum").asLong())
        .isEqualTo(count * (count - 1) / 2);
    for (JsonNode document : sample.get("Reading")) {
      String cid = document.at("/_version/0/cid").asText();
      assertThat(node.graphql("{commits(cid:'" + cid + "'){cid links{cid}}}").get("commits"))
          .isEqualTo(document.get("_version"));
    }
    String host = node.host();
    assertThat(NOBODY.sendRequest(host, host, "POST", "/api/v0/storage/verify", "").body())
        .endsWith(Findings.NONE);
  }

  private void awaitLog(String text, Duration patience) {
    await()
        .atMost(patience)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> Files.readString(logFile()).contains(text));
  }

  private Path logFile() {
    return root.resolveSibling("node.log");
  }
}
