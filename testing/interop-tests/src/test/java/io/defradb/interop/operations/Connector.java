package io.defradb.interop.operations;

import static io.defradb.interop.operations.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Controls one connector through the REST API of its worker. */
final class Connector {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String url;
  private final Map<String, String> settings;

  /** Describes a connector without creating it. The settings include its name. */
  Connector(String worker, Map<String, String> settings) {
    this.url = worker + "/connectors/" + settings.get("name");
    this.settings = new HashMap<>(settings);
  }

  String url() {
    return url;
  }

  Map<String, String> settings() {
    return Map.copyOf(settings);
  }

  void create() {
    call("PUT", "/config", settings);
  }

  /** Creates the connector with more or other settings. */
  void create(Map<String, String> changed) {
    settings.putAll(changed);
    create();
  }

  /** Returns when the tasks have ended, and no status of theirs is left. */
  void stop() {
    call("PUT", "/stop", "");
    eventually(() -> {
      JsonNode status = status();
      assertThat(status.at("/connector/state").asText()).isEqualTo("STOPPED");
      assertThat(status.path("tasks")).isEmpty();
    });
  }

  void resume() {
    call("PUT", "/resume", "");
    eventually(() -> assertThat(status().path("tasks")).isNotEmpty());
  }

  /** Restarts the tasks with more or other settings. */
  void set(Map<String, String> changed) {
    settings.putAll(changed);
    restart();
  }

  /** Restarts the tasks without some settings. */
  void unset(String... names) {
    List.of(names).forEach(settings::remove);
    restart();
  }

  /** Restarts the tasks. A failure that is reported afterwards is a new one. */
  void restart() {
    stop();
    create();
    resume();
  }

  /** Returns the stack trace of the connector or of a task, if one has failed. */
  Optional<String> findFailure() {
    return status().findValuesAsText("trace").stream().findFirst();
  }

  void alterOffset(Map<String, String> partition, Map<String, Object> offset) {
    call(
        "PATCH",
        "/offsets",
        Map.of("offsets", List.of(Map.of("partition", partition, "offset", offset))));
  }

  void deleteOffsets() {
    call("DELETE", "/offsets", "");
  }

  private JsonNode status() {
    return call("GET", "/status", "");
  }

  /** Repeats a request while the worker starts or rebalances. An empty string is no body. */
  private JsonNode call(String method, String path, Object body) {
    List<JsonNode> result = new ArrayList<>();
    eventually(() -> {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(url + path))
              .timeout(Duration.ofMinutes(2))
              .header("Content-Type", "application/json")
              .method(
                  method,
                  HttpRequest.BodyPublishers.ofString(
                      body.equals("") ? "" : JSON.writeValueAsString(body)))
              .build();
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as("%s: %s", request, response.body()).isLessThan(300);
      result.add(JSON.readTree(response.body()));
    });
    return result.get(0);
  }
}
