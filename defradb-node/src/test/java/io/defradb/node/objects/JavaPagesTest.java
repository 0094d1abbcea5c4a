package io.defradb.node.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import io.defradb.testing.JavaCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the programs on the manual's pages about objects, sync and the client. */
@Tag("slow")
class JavaPagesTest {
  @TempDir Path root;

  @ParameterizedTest
  @CsvSource({
    "reference/java/objects.md, 'cost=62.50, status=DONE, visits=1'",
    "guide/java-client.md, {Book=[{title=Emma}]}"
  })
  void givenTheProgramOfAPage_whenItRuns_thenItPrintsWhatItStored(String page, String expected)
      throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      assertThat(run(examples(page), node)).contains(expected);
    }
  }

  @Test
  void givenTheStatementsOfThePageAboutSync_whenTheyRun_thenTheHubHasTheObject() throws Exception {
    String program =
        """
        import io.defradb.client.DefraClient;
        import io.defradb.embedded.EmbeddedDatabase;
        import io.defradb.objects.Id;

        public record Inspection(@Id String id) {}

        void main(String[] arguments) throws Exception {
          try (var hub = DefraClient.connect(arguments[0]);
              var db = EmbeddedDatabase.open(Path.of("device"))) {
            var atHub = hub.collection(Inspection.class);
            var inspections = db.collection(Inspection.class);
            inspections.save(new Inspection("roof"));
            %s
            IO.println("at the hub: " + atHub.count());
          }
        }
        """;
    try (DefraNode node = DefraNode.start(TestNodes.networked(root.resolve("hub"), List.of()))) {
      String statements =
          examples("reference/java/sync.md")
              .replace("/dns4/hub.example.org/tcp/9171", node.peerAddresses().getFirst());
      assertThat(statements).doesNotContain("example.org");

      assertThat(run(program.formatted(statements), node)).contains("at the hub: 1");
    }
  }

  private static String examples(String page) throws IOException {
    return Pattern.compile("(?s)```java\n(.*?)```")
        .matcher(Files.readString(Path.of("../docs", page)))
        .results()
        .map(example -> example.group(1))
        .collect(Collectors.joining());
  }

  /** Runs a program with the node's URL as its argument, and returns its output. */
  private String run(String program, DefraNode node) throws Exception {
    Path source = Files.writeString(root.resolve("Program.java"), program);
    List<String> words =
        JavaCommand.of(
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            source.toString(),
            node.url().toString());
    Process process =
        new ProcessBuilder(words).directory(root.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
