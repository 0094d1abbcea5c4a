package io.defradb.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.defradb.client.DefraClient;
import io.defradb.compare.Pipeline.Outcome;
import io.defradb.compare.TestCopy.Kind;
import io.defradb.junit.NodeExtension;
import io.defradb.testing.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants one wrong value among {@code -Dcompare.rows} rows. The command runs as a process with a
 * small heap, and must find and repair it.
 */
@Tag("long")
class LargeTableTest {
  private static final int ROWS = Integer.getInteger("compare.rows", 2_000);
  private static final Kind KIND = Kind.valueOf(System.getProperty("compare.kind", "WAREHOUSE"));
  private static final String HEAP = "-Xmx96m";
  private static final int ROWS_PER_REQUEST = 1_000;
  private static final int ROWS_PER_COMMIT = 50_000;

  @TempDir static Path folder;

  @RegisterExtension
  final NodeExtension hub =
      NodeExtension.withTypes(Pipeline.USER)
          .configure(node -> node.directory(folder.resolve("node"), "secret"));

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS) // Each step has a shorter limit of its own.
  void givenOneWrongRowAmongMany_whenComparedInASmallHeap_thenItIsFoundAndRepaired()
      throws Exception {
    load(hub.client());
    try (var pipeline = new Pipeline(hub, KIND, folder)) {
      String planted = "";
      for (int written = 0; written < ROWS; ) {
        List<SourceRecord> records = pipeline.take(Math.min(ROWS_PER_COMMIT, ROWS - written));
        if (written <= ROWS / 2 && ROWS / 2 < written + records.size()) {
          planted = ((Struct) records.get(ROWS / 2 - written).key()).getString("docID");
          Pipeline.part(records, planted, "after").put("age", -1L);
        }
        pipeline.copy.write(records);
        written += records.size();
      }

      Outcome found = run(pipeline, "--wait", "0").expect(1, (ROWS - 1) + " equal, 1 stale");
      assertThat(found.samples()).containsExactly("stale " + planted);
      run(pipeline, "--wait", "0", "--repair").expect(0, ROWS + " equal");
      assertThat(pipeline.delivered).singleElement().matches(Pipeline.of(planted));
    }
  }

  private static void load(DefraClient node) throws Exception {
    for (int first = 0; first < ROWS; first += ROWS_PER_REQUEST) {
      ArrayNode users = Pipeline.JSON.createArrayNode();
      for (int i = first; i < Math.min(ROWS, first + ROWS_PER_REQUEST); i++) {
        users.addObject().put("name", "user " + i).put("age", i % 100);
      }
      node.call("POST", "/collections/User", Pipeline.JSON.writeValueAsBytes(users));
    }
  }

  private static Outcome run(Pipeline pipeline, String... options) throws Exception {
    List<String> command = JavaCommand.of(HEAP, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    command.add("-Dlogback.configurationFile=compare-logback.xml");
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(CompareCommand.class.getName(), "--json"));
    command.addAll(pipeline.arguments(options));
    Path output = folder.resolve("output.json");
    Path errors = folder.resolve("errors.txt");
    long began = System.nanoTime();
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    try {
      int exitCode = pipeline.deliverUntil(process.onExit()).exitValue();
      System.out.printf(
          "%d rows, %s, %s: %.1f s%n%s",
          ROWS,
          HEAP,
          List.of(options),
          (System.nanoTime() - began) / 1e9,
          Files.readString(errors));
      return new Outcome(exitCode, Files.readString(output));
    } finally {
      process.destroy();
    }
  }
}
