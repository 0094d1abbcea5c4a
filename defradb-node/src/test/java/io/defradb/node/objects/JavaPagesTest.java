package io.defradb.node.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the programs on the manual's pages about objects and the client. */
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
    Matcher program =
        Pattern.compile("(?s)```java\n(.*?)```")
            .matcher(Files.readString(Path.of("../docs", page)));
    assertThat(program.find()).isTrue();
    Path source = Files.writeString(root.resolve("Program.java"), program.group(1));
    String java = ProcessHandle.current().info().command().orElseThrow();
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      Process process =
          new ProcessBuilder(
                  java,
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  source.toString(),
                  "http://127.0.0.1:" + node.httpAddress().getPort())
              .redirectErrorStream(true)
              .start();
      assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains(expected);
      assertThat(process.waitFor()).isZero();
    }
  }
}
