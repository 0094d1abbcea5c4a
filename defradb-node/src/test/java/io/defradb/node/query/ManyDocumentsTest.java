package io.defradb.node.query;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests with more documents than are parsed at once. */
class ManyDocumentsTest {
  private static final String TEXT = "x".repeat(600_000);

  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    sendRequest(node, "POST", "/api/v0/schema", "type T { n: Int text: String }");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static String document(int n) {
    return "{\"n\":" + n + ",\"text\":\"" + TEXT + "\"}";
  }

  private HttpResponse<String> create(String parameters, String... documents) throws Exception {
    String path = "/api/v0/collections/T" + parameters;
    return sendRequest(node, "POST", path, "[" + String.join(",", documents) + "]");
  }

  private String count() throws Exception {
    return sendRequest(node, "POST", "/api/v0/graphql", "{\"query\":\"{_count(T:{})}\"}")
        .body()
        .strip();
  }

  @Test
  void givenAnErrorInTheLast_whenCreated_thenNoneIsStored() throws Exception {
    HttpResponse<String> answer = create("", document(1), document(2), "{\"m\":3}");
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("the given field does not exist. Name: m");
    assertThat(count()).isEqualTo("{\"data\":{\"_count\":0}}");
  }

  @Test
  void givenSomeThatExist_whenCreatedAgain_thenTheOthersAreAddedOnlyIfRequested() throws Exception {
    assertThat(create("", document(1), document(2)).body()).isEmpty();
    assertThat(create("", document(2), document(3)).body())
        .contains("a document with the given ID already exists");
    assertThat(create("?skipExisting=true", document(2), document(3)).body().strip())
        .isEqualTo("{\"Created\":1,\"Existing\":1}");
    assertThat(count()).isEqualTo("{\"data\":{\"_count\":3}}");
  }
}
