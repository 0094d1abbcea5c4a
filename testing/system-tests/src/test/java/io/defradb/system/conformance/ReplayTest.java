package io.defradb.system.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends all recorded requests of the reference. This takes five minutes of CPU time: two and a half
 * minutes on an idle machine, and more than ten on a slow one that runs other tests.
 *
 * <p>{@code src/test/conformance/floors.txt} contains the minimum number of passing exchanges for
 * each package; raise it when more pass. {@code differences.txt} and the query module's {@code
 * corrected-recordings.txt} name the exchanges that may fail; docs/reference/differences.md gives
 * the reasons.
 */
@Tag("long")
class ReplayTest {
  private static final Path HOME =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();
  private static final Path REPLAY = HOME.resolve("../shared/conformance/replay.py").normalize();
  private static final Path EXPECTED = HOME.resolve("testing/system-tests/src/test/conformance");
  private static final Path CORRECTED =
      HOME.resolve("libraries/query/src/test/resources/golden/corrected-recordings.txt");
  private static final String PACKAGES = "^(?!net/)(?!.*(P2P|Peer))";
  private static final int MINUTES_MAX = 25;
  private static final int WORKERS = 2;

  @TempDir Path folder;

  @Test
  @Timeout(value = 2 * MINUTES_MAX + 1, unit = TimeUnit.MINUTES)
  void givenRecordedExchanges_whenSentAgain_thenOnlyNamedOnesDifferAndTheFloorHolds()
      throws Exception {
    assumeTrue(Files.isRegularFile(REPLAY), "there are no recorded exchanges at " + REPLAY);
    assumeTrue(isPythonThere(), "there is no python3 to send them with");
    Map<String, Integer> passed = new TreeMap<>();
    List<String> differing = new ArrayList<>();
    for (JsonNode row : answers()) {
      String status = row.get("status").asText();
      String name = row.get("name").asText();
      if (status.equals("pass")) {
        passed.merge(name.substring(0, name.indexOf('/')), 1, Integer::sum);
      } else if (!status.equals("skip")) {
        differing.add(name + ": " + row.get("reason").asText());
      }
    }
    List<String> named = new ArrayList<>(lines(EXPECTED.resolve("differences.txt")));
    named.addAll(lines(CORRECTED));
    assertThat(differing)
        .as("what differs from the reference without being named")
        .allMatch(it -> named.stream().anyMatch(it::contains));
    for (String line : lines(EXPECTED.resolve("floors.txt"))) {
      String[] floor = line.split(" ");
      assertThat(passed.getOrDefault(floor[0], 0))
          .as("exchanges of %s answered the same", floor[0])
          .isGreaterThanOrEqualTo(Integer.parseInt(floor[1]));
    }
  }

  /**
   * Sends the requests. If the machine stalls for a minute, each worker loses its open request,
   * whatever the node does. That many requests are repeated, and listed in the output, because a
   * node that rarely hangs would look the same.
   */
  private List<JsonNode> answers() throws Exception {
    List<JsonNode> answers = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    for (JsonNode row : replay(PACKAGES)) {
      answers.add(row);
      if (row.get("reason").asText().endsWith("timed out")) {
        silent.add(row.get("name").asText());
      }
    }
    if (silent.isEmpty() || silent.size() > WORKERS) {
      return answers;
    }
    System.out.println("Not answered in a minute, sent again: " + silent);
    answers.removeIf(row -> silent.contains(row.get("name").asText()));
    replay("^(" + String.join("|", silent) + ")$").forEach(answers::add);
    return answers;
  }

  private JsonNode replay(String filter) throws Exception {
    Path report = folder.resolve("report.json");
    Path log = folder.resolve("log.txt");
    ProcessBuilder command =
        new ProcessBuilder(
                "python3",
                REPLAY.toString(),
                "--node",
                HOME.resolve("bin/defradb").toString(),
                "--filter",
                filter,
                "--jobs",
                Integer.toString(WORKERS),
                "--report",
                report.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    // The recordings create documents of protected types without an identity.
    command.environment().put("DEFRA_ACP_DOCUMENT_ALLOW_PUBLIC", "true");
    Process process = command.start();
    boolean isDone = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
    process.destroy();
    assertThat(isDone).as("the replay ended:\n" + Files.readString(log)).isTrue();
    assertThat(report).as(Files.readString(log)).exists();
    return new ObjectMapper().readTree(report.toFile());
  }

  private static boolean isPythonThere() {
    String path = System.getenv("PATH");
    return path != null
        && Stream.of(path.split(File.pathSeparator))
            .anyMatch(it -> Files.isExecutable(Path.of(it, "python3")));
  }

  private static List<String> lines(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }
}
