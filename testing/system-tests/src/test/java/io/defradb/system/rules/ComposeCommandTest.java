package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets Docker Compose read {@code docker-compose.yml}, if it is installed. No Docker engine is
 * needed.
 */
class ComposeCommandTest {
  private static final Path HOME =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();

  /** The plugin of the Docker client, and the same program by itself. */
  private static final List<List<String>> COMMANDS =
      List.of(List.of("docker", "compose"), List.of("docker-compose"));

  @TempDir Path folder;
  private List<String> command = List.of();

  @BeforeEach
  void findCompose() throws Exception {
    for (List<String> each : COMMANDS) {
      command = each;
      if (isCompose()) {
        return;
      }
    }
    assumeThat(false).as("Docker Compose is installed").isTrue();
  }

  @Test
  void givenNoSecret_whenComposeReadsTheFile_thenItNamesTheMissingVariable() throws Exception {
    assertThat(run(Map.of(), "config", "--quiet")).isNotZero();
    assertThat(output("errors")).contains("DEFRA_KEYRING_SECRET", "set a secret");
  }

  @Test
  void givenARelease_whenComposeReadsTheFile_thenNodesAndWorkerRunItsImages() throws Exception {
    Map<String, String> release =
        Map.of(
            "DEFRA_KEYRING_SECRET", "a secret",
            "DEFRADB_IMAGES", "registry.example/team/",
            "DEFRADB_VERSION", "0.4.0");
    assertThat(run(release, "config", "--format", "json")).as(output("errors")).isZero();
    JsonNode services = new ObjectMapper().readTree(output("output")).get("services");
    for (String node : List.of("edge", "edge-2", "edge-3", "hub", "hub-b", "fleet")) {
      assertThat(services.at("/" + node + "/image").asText())
          .isEqualTo("registry.example/team/defradb:0.4.0");
    }
    for (String worker : List.of("connect", "connectors")) {
      assertThat(services.at("/" + worker + "/image").asText())
          .isEqualTo("registry.example/team/defradb-connect:0.4.0");
    }
    assertThat(services.at("/edge/environment/DEFRA_KEYRING_SECRET").asText())
        .isEqualTo("a secret");
  }

  private boolean isCompose() throws Exception {
    try {
      return run(Map.of(), "version") == 0 && output("output").contains("Compose");
    } catch (IOException e) { // there is no such program
      return false;
    }
  }

  /** Runs Docker Compose with these variables, and none of the caller's, and returns its code. */
  private int run(Map<String, String> variables, String... arguments) throws Exception {
    List<String> line = new ArrayList<>(command);
    Path none = Files.writeString(folder.resolve("none.env"), "");
    line.addAll(List.of("--env-file", none.toString()));
    line.addAll(List.of("--file", HOME.resolve("docker-compose.yml").toString()));
    line.addAll(List.of(arguments));
    var builder =
        new ProcessBuilder(line)
            .redirectOutput(folder.resolve("output").toFile())
            .redirectError(folder.resolve("errors").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("DEFRA"));
    builder.environment().putAll(variables);
    return builder.start().waitFor();
  }

  private String output(String name) throws IOException {
    return Files.readString(folder.resolve(name));
  }
}
