package io.defradb.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.verify.Finding;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.StoreRepair;
import io.defradb.node.testing.Findings;
import io.defradb.node.testing.Library;
import io.defradb.node.testing.TestNodes;
import io.defradb.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Damages one random file of a store. {@code -Dcorruption.seeds=200} runs more seeds, from {@code
 * -Dcorruption.from=1}.
 */
@Tag("long")
class StoreCorruptionTest {
  private static final int SECTOR = 512;

  private static Library library;

  @BeforeAll
  static void fill(@TempDir Path folder) throws Exception {
    library = new Library(folder, 100);
  }

  @AfterAll
  static void stop() {
    library.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "corruption", count = 4)
  void givenADamagedFile_thenItIsDetectedOrHarmless_andARepairRestoresThePeersDigests(
      long seed, @TempDir Path root) throws Exception {
    NodeConfig config = library.copyTo(root);
    String damage = damage(config.store().directory(), new SplittableRandom(seed));

    List<Finding> findings = Findings.ofStopped(config);
    boolean isHarmless = readsCorrectly(config, damage);

    if (findings.isEmpty()) {
      assertThat(isHarmless).as("%s is not detected", damage).isTrue();
      return;
    }
    List<String> output = new ArrayList<>();
    var options = new StoreRepair.Options(List.of(library.peerAddress), null, true, false);
    StoreRepair.Result result =
        new StoreRepair(
                TestNodes.networked(root, List.of()),
                options,
                lost -> output.add(lost.toString()),
                output::add)
            .run();
    assertThat(result)
        .as("%s: %s", damage, output)
        .isIn(StoreRepair.Result.REPAIRED, StoreRepair.Result.INTACT);
    try {
      library.assertComplete(root);
    } catch (AssertionError incomplete) {
      throw new AssertionError(damage + ": " + output, incomplete);
    }
  }

  /** Fails at a wrong response. Returns false if the start or a request reports an error. */
  private static boolean readsCorrectly(NodeConfig config, String damage) throws Exception {
    try (DefraNode node = DefraNode.start(config)) {
      List<String> responses = Library.read(node);
      for (int i = 0; i < responses.size(); i++) {
        if (!responses.get(i).matches("(?s).*\"code\":\"(CORRUPT|STORAGE_FAILED)\".*")) {
          assertThat(responses.get(i)).as(damage).isEqualTo(library.responses.get(i));
        }
      }
      return responses.equals(library.responses);
    } catch (DefraException rejected) {
      assertThat(rejected.code())
          .as("%s: %s", damage, rejected)
          .isIn(ErrorCode.CORRUPT, ErrorCode.STORAGE_FAILED);
      return false;
    }
  }

  /** Damages a file, and returns a description. */
  private static String damage(Path directory, SplittableRandom random) throws IOException {
    String names =
        switch (random.nextInt(10)) {
          case 0 -> "\\d+\\.log";
          case 1 -> "MANIFEST-\\d+";
          case 2 -> "[A-Z]+(-\\d+)?";
          default -> "\\d+\\.sst";
        };
    List<Path> all =
        Library.files(directory).stream().filter(file -> file.toFile().length() > 0).toList();
    List<Path> named =
        all.stream().filter(file -> file.getFileName().toString().matches(names)).toList();
    List<Path> files = named.isEmpty() ? all : named;
    Path file = files.get(random.nextInt(files.size()));
    byte[] bytes = Files.readAllBytes(file);
    int at = random.nextInt(bytes.length);
    int end = Math.min(bytes.length, at + SECTOR);
    String kind =
        List.of("flip", "flip", "zero", "overwrite", "truncate", "delete").get(random.nextInt(6));
    String description =
        "%s at %d of %s (%d bytes)".formatted(kind, at, file.getFileName(), bytes.length);
    switch (kind) {
      case "flip" -> bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      case "zero" -> Arrays.fill(bytes, at, end, (byte) 0);
      case "overwrite" -> {
        for (int i = at; i < end; i++) {
          bytes[i] = (byte) random.nextInt();
        }
      }
      default -> bytes = Arrays.copyOf(bytes, at);
    }
    Files.write(file, bytes);
    if (kind.equals("delete")) {
      Files.delete(file);
    }
    return description;
  }
}
