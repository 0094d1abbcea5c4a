package io.defradb.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.defradb.compare.Pipeline.Outcome;
import io.defradb.compare.TestCopy.Kind;
import io.defradb.junit.NodeExtension;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Proves how the command reads configurations, fails, and runs on a schedule. */
class CommandTest {
  @RegisterExtension static final NodeExtension HUB = NodeExtension.withTypes(Pipeline.USER);
  @TempDir Path folder;

  @Test
  void givenAConnectorInKafkaConnect_whenRead_thenItsSecretsAreResolved() throws Exception {
    Path secrets = Files.writeString(folder.resolve("secrets"), "salt=pepper");
    Map<String, String> config = Map.of("salt", "${file:" + secrets + ":salt}", "a", "${vault:a}");
    byte[] body = Pipeline.JSON.writeValueAsBytes(Map.of("name", "shop", "config", config));
    HttpServer connect = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    connect.createContext(
        "/connectors/shop",
        call -> {
          boolean isKnown = "Basic dTpw".equals(call.getRequestHeaders().getFirst("Authorization"));
          call.sendResponseHeaders(isKnown ? 200 : 401, body.length);
          call.getResponseBody().write(body);
          call.close();
        });
    connect.start();
    try {
      String url = "http://u:p@127.0.0.1:" + connect.getAddress().getPort() + "/connectors/shop";

      assertThat(ConnectorConfig.read(url, Map.of("a", "given"), false))
          .isEqualTo(Map.of("name", "shop", "salt", "pepper", "a", "given"));
      assertThatThrownBy(() -> ConnectorConfig.read(url, Map.of(), false))
          .hasMessageContaining("--set a=VALUE");
      assertThatThrownBy(() -> ConnectorConfig.read(url.replace(":p@", ":wrong@"), Map.of(), false))
          .hasMessageContaining("401")
          .hasMessageNotContaining("wrong");
      assertThatThrownBy(
              () -> ConnectorConfig.read(url.replace(":p@", ":p@ssword@"), Map.of(), false))
          .hasMessageContaining("not a valid URL")
          .hasMessageNotContaining("ssword");
    } finally {
      connect.stop(0);
    }
  }

  @Test
  void givenThatNothingCanBeCompared_whenRun_thenItExitsWith2() throws Exception {
    try (var pipeline = new Pipeline(HUB, Kind.CATALOG, folder)) {
      Map<String, String> errors =
          Map.of(
              "defradb.url=http://127.0.0.1:" + FreePorts.next(),
              "no hub responds",
              "collection.include.list=Typo",
              "Neither the collection nor its table exists",
              "topic.prefix=other",
              "The writer reads no collection",
              "signal.enabled.channels=",
              "--repair needs");
      errors.forEach((setting, error) -> {
        Outcome outcome = Pipeline.run(pipeline.arguments("--repair", "--set", setting));
        assertThat(outcome.text()).contains(error, "Result: failed");
        assertThat(outcome.exitCode()).isEqualTo(2);
      });
    }
  }

  @Test
  void givenAView_whenTheSourceSelectsIt_thenItIsNeverCalledEqual() throws Exception {
    Map<String, String> view =
        Map.of("Query", "User { name }", "SDL", "type Names { name: String }");
    HUB.client().call("POST", "/view", Pipeline.JSON.writeValueAsBytes(view));
    try (var pipeline = new Pipeline(HUB, Kind.CATALOG, folder)) {
      for (String selection : List.of("Names", "Nam.*")) {
        Outcome outcome =
            Pipeline.run(pipeline.arguments("--set", "collection.include.list=" + selection));
        assertThat(outcome.exitCode()).as(outcome.text()).isEqualTo(2);
        assertThat(outcome.text())
            .contains(selection.equals("Names") ? "Names is a view" : "reads no collection");
      }
    }
  }

  @Test
  void givenASchedule_whenARunFails_thenTheMetricsOfTheAlertsKeepTheLastResult() throws Exception {
    Pipeline.create(HUB.client(), "Ann");
    try (var pipeline = new Pipeline(HUB, Kind.CATALOG, folder)) {
      String address = "127.0.0.1:" + FreePorts.next();
      var out = new StringWriter();
      List<String> arguments =
          pipeline.arguments("--wait", "0", "--every", "1", "--listen", address);
      var schedule =
          new Thread(
              () -> CompareCommand.execute(new PrintWriter(out), arguments.toArray(String[]::new)));
      schedule.start();
      try {
        String missing = "defradb_compare_rows{collection=\"User\",state=\"missing\"} 1\n";
        Pipeline.until(
            () -> out.toString().contains("Result") && scrape(address).contains(missing));
        Files.delete(folder.resolve("source.json"));
        Pipeline.until(() -> out.toString().contains("Result: failed"));
        String afterFirstFailure = scrape(address);
        Pipeline.until(() -> out.toString().split("Result: failed", -1).length > 3);

        assertThat(scrape(address))
            .isEqualTo(afterFirstFailure)
            .contains(missing)
            .containsPattern("(?m)^defradb_compare_last_success_timestamp_seconds [1-9]")
            .contains(namesInAlerts());
      } finally {
        schedule.interrupt();
        schedule.join();
      }
    }
  }

  private static List<String> namesInAlerts() throws IOException {
    String alerts = Files.readString(Path.of("../../config/monitoring/alerts.yml"));
    return Pattern.compile("defradb_compare_\\w+")
        .matcher(alerts)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  private static String scrape(String address) throws IOException {
    try (InputStream page = URI.create("http://" + address + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void givenSecretsThatOnlyAWorkerNeeds_whenRead_thenTheyAreNotRequested(@TempDir Path files)
      throws Exception {
    String file =
        Files.write(
                files.resolve("c.properties"),
                Stream.of(
                        "consumer.override.sasl.jaas.config",
                        "iceberg.kafka.sasl.jaas.config",
                        "value.converter.basic.auth.user.info",
                        "signal.consumer.sasl.jaas.config")
                    .map(key -> key + "=${vault:kafka:login}")
                    .toList())
            .toString();

    assertThat(ConnectorConfig.read(file, Map.of(), false)).isEmpty();
    assertThatThrownBy(() -> ConnectorConfig.read(file, Map.of(), true))
        .hasMessageContaining("--set signal.consumer");
  }
}
