package io.defradb.node.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;

/**
 * Changes the schema of a node on disk and queries it. In all texts, {@code '} stands for a quote.
 */
final class SchemaClient implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final NodeConfig config;
  private DefraNode node;

  SchemaClient(NodeConfig config) throws IOException {
    this.config = config;
    this.node = DefraNode.start(config);
  }

  SchemaClient(Path root) throws IOException {
    this(TestNodes.config(root, false, null, 0));
  }

  /** The status and body of a response. */
  record Result(String request, int status, String body) {

    boolean isAccepted() {
      return status == 200 && !body.startsWith("{\"errors\"");
    }

    JsonNode accepted() {
      assertThat(isAccepted()).as("%s: %s", request, body).isTrue();
      return json();
    }

    /** Returns the error messages. */
    String rejected() {
      assertThat(isAccepted()).as("%s is rejected", request).isFalse();
      assertThat(status).as(body).isLessThan(500);
      return json().has("error")
          ? json().get("error").asText()
          : json().findValuesAsText("message").toString();
    }

    private JsonNode json() {
      try {
        return JSON.readTree(body);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  Result send(String method, String path, String body) throws Exception {
    HttpResponse<String> response =
        TestNodes.sendRequest(node, method, "/api/v0" + path, body.replace('\'', '"'));
    return new Result(method + " " + path + " " + body, response.statusCode(), response.body());
  }

  Result add(String sdl) throws Exception {
    return send("POST", "/schema", sdl);
  }

  /** Adds a field by a JSON patch, and activates the result. */
  Result patch(String type, String field, String kind) throws Exception {
    return patch(
        "[{'op':'add','path':'/%s/Fields/-','value':{'Name':'%s','Kind':'%s'}}]"
            .formatted(type, field, kind));
  }

  Result patch(String patch) throws Exception {
    return send(
        "PATCH", "/schema", "{'Patch':%s,'SetAsDefaultVersion':true}".formatted(quoted(patch)));
  }

  Result addView(String query, String sdl) throws Exception {
    return send("POST", "/view", "{'Query':%s,'SDL':%s}".formatted(quoted(query), quoted(sdl)));
  }

  Result drop(String names) throws Exception {
    return send("DELETE", "/collections?force=true&name=" + names, "");
  }

  Result activate(String versionId) throws Exception {
    return send("POST", "/schema/default", versionId);
  }

  String versionId(String type) throws Exception {
    return send("GET", "/collections?name=" + type, "")
        .accepted()
        .at("/0/version/VersionID")
        .asText();
  }

  Result graphql(String request) throws Exception {
    return send("POST", "/graphql", "{'query':%s}".formatted(quoted(request)));
  }

  /** Returns the value of the request's only field. */
  JsonNode rows(String request) throws Exception {
    return graphql(request).accepted().path("data").elements().next();
  }

  String text(String request) throws Exception {
    return rows(request).toString().replace('"', '\'');
  }

  /** Creates a document and returns its DocID. */
  String create(String type, String input) throws Exception {
    return rows("mutation {create_%s(input: {%s}) {_docID}}".formatted(type, input))
        .at("/0/_docID")
        .asText();
  }

  private static String quoted(String text) throws IOException {
    return JSON.writeValueAsString(text.replace('\'', '"'));
  }

  void restart() throws IOException {
    node.close();
    node = DefraNode.start(config);
  }

  @Override
  public void close() {
    node.close();
  }
}
