package io.defradb.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import io.defradb.replication.service.PeerNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionCommandTest {
  private static final String JAVA = System.getProperty("java.version");

  @TempDir Path folder;

  @Test
  void givenABuild_whenAskedForItsVersion_thenItIsTheNumberThatPeersGet() throws Exception {
    JsonNode version = new ObjectMapper().readTree(run("version", "--format", "json"));

    assertThat(version.path("release").asText().replaceFirst("-.*", ""))
        .isEqualTo(PeerNetwork.VERSION);
  }

  @Test
  void givenABuild_whenAskedForItsVersion_thenReleaseCommitAndJavaAreNamed() throws Exception {
    JsonNode version = new ObjectMapper().readTree(run("version", "--format", "json"));
    assertThat(version.path("java").asText()).isEqualTo(JAVA);
    assertThat(version.path("go").asText()).startsWith("java ");
    assertThat(version.path("commit").asText()).matches("([0-9a-f]{8})?");
    String commit = version.path("commit").asText() + " " + version.path("commitDate").asText();
    assertThat(run("version"))
        .isEqualTo(
            "defradb "
                + version.path("release").asText()
                + (commit.isBlank() ? "" : " (" + commit + ")")
                + " on Java "
                + JAVA
                + "\n");
    assertThat(run("version", "--full")).contains("* HTTP API: v0\n", "* Java: " + JAVA);
  }

  /** Returns both outputs of a command. */
  private String run(String... words) {
    var printed = new ByteArrayOutputStream();
    var stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
    var console =
        new Console(new ByteArrayInputStream(new byte[0]), stream, stream, Map.of(), folder);
    assertThat(new Dispatcher(Main.root()).run(console, words)).isZero();
    return printed.toString(StandardCharsets.UTF_8);
  }
}
