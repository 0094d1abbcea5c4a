package io.defradb.system.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Types the commands of the pages on fleets, changing only ports and listen addresses. */
@Tag("long")
class FleetGuideTest {
  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(strings = {"docs/guide/fleet.md", "docs/guide/fleet-production.md"})
  void givenThePage_whenFollowedWordForWord_thenEachOutputIsAsItSays(String file) throws Exception {
    String page = Files.readString(Newcomer.CHECKOUT.resolve(file));
    for (String port : List.of("9171", "9172", "9173", "9182", "9183")) {
      page = page.replaceAll("\\b" + port + "\\b", Integer.toString(FreePorts.next()));
    }
    List<Example> examples = Example.all(page.replace("0.0.0.0", "127.0.0.1"));
    assertThat(page.lines().filter(line -> line.startsWith("```"))).hasSize(2 * examples.size());

    try (var newcomer = new Newcomer(home)) {
      String script = "";
      String printed = "";
      for (Example example : examples) {
        String text =
            example.text().strip().replaceAll("\\b9181\\b", Integer.toString(newcomer.port));
        if (example.kind() == Example.Kind.TEXT) {
          if (!printed.contains(text)) {
            awaitOutput(newcomer, script, text);
          }
        } else if (text.startsWith("defradb start")) {
          newcomer.start(
              text.contains("--url") ? text : text + " --url 127.0.0.1:" + newcomer.port);
        } else {
          script = text;
          printed = newcomer.succeed("set -e\n" + script).out();
        }
      }
    }
  }

  /** Repeats the last command of a script, as a reader does who is faster than replication. */
  private static void awaitOutput(Newcomer newcomer, String script, String text) {
    String command = script.substring(script.lastIndexOf('\n') + 1);
    Awaitility.await(command)
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(newcomer.type(command).out()).contains(text));
  }
}
