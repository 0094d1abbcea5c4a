package io.defradb.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs may send a mutation by GET, but neither browsers nor caches may repeat it. */
class MutationsByGetTest {
  private static final String CREATE = "mutation {create_T(input: {n: 1}) {n}}";

  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    TestNodes.sendRequest(node, "POST", "/api/v0/schema", "type T {n: Int}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private HttpResponse<String> get(String query, String site, String mode) throws Exception {
    String address =
        "http://127.0.0.1:%d/api/v0/graphql?query=%s"
            .formatted(
                node.httpAddress().getPort(), URLEncoder.encode(query, StandardCharsets.UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address))
            .headers("Sec-Fetch-Site", site, "Sec-Fetch-Mode", mode)
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void givenAnAddressWithAMutation_whenABrowserLoadsIt_thenNothingChanges() throws Exception {
    assertThat(get(CREATE, "none", "navigate").statusCode()).isEqualTo(403);
    assertThat(get(CREATE, "same-origin", "no-cors").statusCode()).isEqualTo(403);
    assertThat(get("{T {n}}", "none", "navigate").body()).startsWith("{\"data\":{\"T\":[]}}");
  }

  @Test
  void givenAScript_whenItSendsAMutation_thenCachesMustNotStoreTheResponse() throws Exception {
    HttpResponse<String> created = get(CREATE, "same-origin", "cors");
    assertThat(created.body()).startsWith("{\"data\":{\"create_T\":[{\"n\":1}]}}");
    assertThat(created.headers().firstValue("Cache-Control")).contains("no-store");
    assertThat(get("{T {n}}", "same-origin", "cors").headers().firstValue("Cache-Control"))
        .isEmpty();
  }
}
