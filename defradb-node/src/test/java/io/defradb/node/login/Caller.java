package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A caller of a node with any kind of login. In bodies, {@code '} stands for a quote.
 *
 * @param token empty = none
 * @param headers names and values in turn
 */
record Caller(
    String did,
    Supplier<String> url,
    HttpClient http,
    Supplier<String> token,
    List<String> headers) {
  static final ObjectMapper JSON = new ObjectMapper();

  Caller withToken(String other) {
    return new Caller(did, url, http, () -> other, headers);
  }

  Caller withHeaders(String... others) {
    return new Caller(did, url, http, token, List.of(others));
  }

  HttpRequest request(String method, String path, String body) {
    var request =
        HttpRequest.newBuilder(URI.create(url.get() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    String bearer = token.get();
    if (!bearer.isEmpty()) {
      request.header("Authorization", "Bearer " + bearer);
    }
    return (headers.isEmpty() ? request : request.headers(headers.toArray(String[]::new))).build();
  }

  /** Requests a path outside the API. */
  HttpResponse<String> page(String path) throws IOException, InterruptedException {
    return http.send(request("GET", path, ""), HttpResponse.BodyHandlers.ofString());
  }

  HttpResponse<String> call(String method, String path, String body)
      throws IOException, InterruptedException {
    return http.send(request(method, "/api/v0" + path, body), HttpResponse.BodyHandlers.ofString());
  }

  int status(String method, String path, String body) throws IOException, InterruptedException {
    return call(method, path, body).statusCode();
  }

  /** Sends a request that must succeed. */
  JsonNode ok(String method, String path, String body) throws IOException, InterruptedException {
    HttpResponse<String> response = call(method, path, body);
    assertThat(response.statusCode()).as("%s %s: %s", method, path, response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  String graphql(String query) throws IOException, InterruptedException {
    return call("POST", "/graphql", body(query)).body().strip();
  }

  static String body(String query) {
    return "{'query':'" + query.replace("'", "\\'") + "'}";
  }

  /** Opens a GraphQL subscription, and returns its events. */
  Iterator<String> subscribe(String query) throws IOException, InterruptedException {
    HttpResponse<Stream<String>> response =
        http.send(
            request("POST", "/api/v0/graphql", body(query)), HttpResponse.BodyHandlers.ofLines());
    assertThat(response.statusCode()).isEqualTo(200);
    return response.body().filter(line -> line.startsWith("data: ")).iterator();
  }
}
