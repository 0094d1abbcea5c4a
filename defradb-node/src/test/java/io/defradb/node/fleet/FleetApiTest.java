package io.defradb.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routes below {@code /api/v0/fleet} of a real hub. */
class FleetApiTest {
  private static final String FLEET = "/api/v0/fleet/";
  private static final String YAML =
      """
      name: plants
      hubs:
        - name: hub-a
      schema: |
        type Reading { value: Int }
      """;

  @TempDir Path root;

  @Test
  void givenNoFleet_whenAFileIsApplied_thenStatusAndMetricsShowTheHub() throws Exception {
    try (DefraNode hub = DefraNode.start(TestNodes.networked(root, List.of()))) {
      assertThat(TestNodes.sendRequest(hub, "GET", FLEET + "status", "").statusCode())
          .isEqualTo(404);
      assertThat(TestNodes.sendRequest(hub, "POST", FLEET + "apply?number=2", YAML).body())
          .contains("since the plan was made");

      assertThat(TestNodes.sendRequest(hub, "POST", FLEET + "apply?number=1", YAML).body())
          .contains("Reading");

      JsonNode status =
          new ObjectMapper()
              .readTree(TestNodes.sendRequest(hub, "GET", FLEET + "status", "").body());
      assertThat(status.at("/members/0/name").asText()).isEqualTo("hub-a");
      assertThat(TestNodes.sendRequest(hub, "GET", "/metrics", "").body())
          .contains("defradb_fleet_member_description{member=\"hub-a\"} 1.0");
    }
  }

  @Test
  void givenNoAccessControl_whenAProxyOrAWebPageCalls_thenItGetsNoTokenAndNoKey() throws Exception {
    try (var fleet = new TestFleet(root, YAML)) {
      URI hub = fleet.hub().url();
      for (String route : List.of("invite", "key/export")) {
        assertThat(post(hub, route, "Accept", "*/*").statusCode()).isEqualTo(200);
        assertThat(post(hub, route, "X-Forwarded-For", "192.0.2.1").body())
            .contains("authentication required");
        assertThat(post(hub, route, "Origin", hub.toString()).body())
            .contains("only programs on the hub's machine");
      }
    }
  }

  private static HttpResponse<String> post(URI hub, String route, String header, String value)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(hub.resolve(FLEET + route))
            .header(header, value)
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }
}
