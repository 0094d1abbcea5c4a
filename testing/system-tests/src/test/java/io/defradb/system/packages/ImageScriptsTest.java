package io.defradb.system.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.defradb.cli.config.Setting;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the scripts that make the container images. No engine is needed. */
class ImageScriptsTest {
  private static final Path IMAGES =
      Path.of(System.getProperty("defradb.home", "../..")).resolve("tools/distribution/src/images");

  /** Runs a program with these variables only, and returns its exit code. */
  private static int run(Path program, Map<String, String> environment) throws Exception {
    var builder = new ProcessBuilder(program.toAbsolutePath().toString()).redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getInputStream().transferTo(System.out);
    return process.waitFor();
  }

  @ParameterizedTest
  @CsvSource({"200, 0", "400, 0", "503, 1"}) // 400: a node with TLS, asked without
  void givenANode_whenItAnswers_thenTheStatusDecidesWhetherTheContainerIsHealthy(
      int status, int expected) throws Exception {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
    server.createContext(
        "/health-check",
        exchange -> {
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    server.start();
    Map<String, String> address =
        Map.of("DEFRA_API_ADDRESS", "0.0.0.0:" + server.getAddress().getPort());
    try {
      assertThat(run(IMAGES.resolve("defradb-health"), address)).isEqualTo(expected);
    } finally {
      server.stop(0);
    }
    assertThat(run(IMAGES.resolve("defradb-health"), address)).as("nothing listens").isOne();
  }

  @Test
  void givenVariables_whenTheWorkerStarts_thenTheyReplaceItsProperties(@TempDir Path folder)
      throws Exception {
    Path kafka = Files.createDirectories(folder.resolve("kafka/bin"));
    Path program = kafka.resolve("connect-distributed.sh");
    Files.writeString(
        program,
        """
        #!/bin/sh
        cat "$1" >"$KAFKA_HOME/given"
        rm "$1"
        echo "$KAFKA_OPTS" >"$KAFKA_HOME/options"
        """);
    assertThat(program.toFile().setExecutable(true)).isTrue();
    Files.copy(IMAGES.resolve("connect-worker"), folder.resolve("connect-worker"));
    Files.writeString(folder.resolve("worker.properties"), "group.id=a\nkey.converter=b\n");
    String login = "Login required password=\"a\\b$c = d\";";
    assertThat(
            run(
                folder.resolve("connect-worker"),
                Map.of(
                    "KAFKA_HOME",
                    folder.resolve("kafka").toString(),
                    "KAFKA_OPTS",
                    "-Dmine=1",
                    "CONNECT_GROUP_ID",
                    "mine",
                    "CONNECT_SASL_JAAS_CONFIG",
                    login,
                    "CONNECT_SSL_KEYSTORE_KEY",
                    "two\nlines")))
        .isZero();
    var given = new Properties();
    given.load(new StringReader(Files.readString(folder.resolve("kafka/given"))));
    assertThat(given)
        .containsOnly(
            Map.entry("group.id", "mine"),
            Map.entry("key.converter", "b"),
            Map.entry("sasl.jaas.config", login),
            Map.entry("ssl.keystore.key", "two\nlines"));
    assertThat(Files.readString(folder.resolve("kafka/options")))
        .matches("-javaagent:\\S+=9404:\\S+ .* -Dmine=1\n");
  }

  @Test
  void givenTheNodesImage_whenItSetsVariables_thenTheyAreSettingsAndNoSecrets() throws Exception {
    List<String> variables =
        Pattern.compile("\\b(DEFRA_\\w+)=")
            .matcher(Files.readString(IMAGES.resolve("node.Dockerfile")))
            .results()
            .map((MatchResult variable) -> variable.group(1))
            .toList();
    assertThat(variables)
        .isNotEmpty()
        .isSubsetOf(Stream.of(Setting.values()).map(Setting::variable).toList())
        .doesNotContain(Setting.KEYRING_SECRET.variable());
  }
}
