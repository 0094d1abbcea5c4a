package io.defradb.interop.operations;

import static io.defradb.interop.operations.Patience.patiently;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.interop.WorkerProcess;
import io.defradb.testing.Programs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Runs the packaged command {@code defradb-compare} with the configurations that the worker has.
 */
final class CompareProgram {
  private final Stack stack;
  private final Path folder;

  CompareProgram(Stack stack, Path folder) {
    this.stack = stack;
    this.folder = folder;
  }

  /** Asserts that the command finds the equal and the surplus rows that the readers have found. */
  void assertAgrees(Map<Dataset, Judge.Outcome> outcomes) throws Exception {
    Programs.Result result = run("--wait 5");
    JsonNode tables = new ObjectMapper().readTree(result.out()).path("tables");
    assertThat(tables).as(result.toString()).hasSameSizeAs(outcomes.keySet());
    for (JsonNode table : tables) {
      Dataset dataset = Dataset.valueOf(table.path("collection").asText().toUpperCase(Locale.ROOT));
      Judge.Outcome outcome = requireNonNull(outcomes.get(dataset));
      assertThat(table.at("/counts/equal").asInt()).as(result.out()).isEqualTo(outcome.equal());
      assertThat(table.at("/counts/surplus").asInt())
          .as(result.out())
          .isEqualTo(outcome.surplus().size());
      assertThat(table.path("samples").findValuesAsText("docID"))
          .as(result.out())
          .containsExactlyInAnyOrderElementsOf(outcome.surplus());
    }
    assertThat(result.code())
        .as(result.toString())
        .isEqualTo(outcomes.values().stream().allMatch(it -> it.surplus().isEmpty()) ? 0 : 1);
  }

  /** Has the source send deletes for the surplus rows. */
  void repair() throws Exception {
    Programs.Result result = run("--repair --max-delete-percent 100 --wait 20");
    assertThat(result.code()).as(result.toString()).isZero();
  }

  /** Returns the result of the only table, after asserting the exit code. */
  JsonNode compareOne(String options, int exitCode) throws Exception {
    Programs.Result result = run(options);
    assertThat(result.code()).as(result.toString()).isEqualTo(exitCode);
    JsonNode tables = new ObjectMapper().readTree(result.out()).path("tables");
    assertThat(tables).hasSize(1);
    return tables.get(0);
  }

  private Programs.Result run(String options) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(WorkerProcess.HOME.resolve("bin/defradb-compare").toString());
    command.addAll(List.of("--source", stack.source().url(), "--iceberg", stack.sink().url()));
    command.addAll(Programs.words("--json --limit 1000 " + options));
    Map<String, String> environment =
        Map.of(
            "PATH",
            requireNonNull(System.getenv("PATH")),
            "JAVA_HOME",
            System.getProperty("java.home"),
            "JAVA_OPTS",
            "-XX:TieredStopAtLevel=1",
            "AWS_EC2_METADATA_DISABLED",
            "true");
    try (var programs = new Programs(folder, environment)) {
      Process process = programs.start("compare", "", command);
      patiently().until(() -> !process.isAlive());
      return new Programs.Result(
          process.exitValue(), programs.read("compare.out"), programs.read("compare.err"));
    }
  }
}
