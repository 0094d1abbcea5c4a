package io.defradb.node.testing;

import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import io.defradb.node.DefraNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A caller with or without an identity who sends requests to nodes. */
public record Person(@Nullable Identity identity) {
  public static final Person NOBODY = new Person(null);
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  public static Person make(KeyType type) {
    return new Person(Identity.generate(type, new SecureRandom()));
  }

  public String did() {
    return identity == null ? "" : identity.did();
  }

  /** Returns the private key in hex, the format for commands. */
  public String key() {
    return identity == null ? "" : identity.privateKey().raw().toHex();
  }

  public HttpResponse<String> sendRequest(DefraNode node, String method, String path, String body)
      throws IOException, InterruptedException {
    String host = "127.0.0.1:" + node.httpAddress().getPort();
    return sendRequest(host, host, method, path, body);
  }

  /** Sends a request with a token for {@code audience}. */
  public HttpResponse<String> sendRequest(
      String host, String audience, String method, String path, String body)
      throws IOException, InterruptedException {
    return send(request(host, audience, path).method(method, BodyPublishers.ofString(body)));
  }

  /** Sends a request without a body in a transaction. */
  public HttpResponse<String> postIn(DefraNode node, String transaction, String path)
      throws IOException, InterruptedException {
    return sendIn(node, transaction, "POST", path, "");
  }

  /** Sends a request in a transaction. */
  public HttpResponse<String> sendIn(
      DefraNode node, String transaction, String method, String path, String body)
      throws IOException, InterruptedException {
    String host = "127.0.0.1:" + node.httpAddress().getPort();
    return send(
        request(host, host, path)
            .header("x-defradb-tx", transaction)
            .method(method, BodyPublishers.ofString(body)));
  }

  private HttpRequest.Builder request(String host, String audience, String path) {
    var request = HttpRequest.newBuilder(URI.create("http://" + host + path));
    if (identity != null) {
      String token = BearerTokens.mint(identity, audience, Instant.now(), Duration.ofMinutes(1));
      request.header("Authorization", "Bearer " + token);
    }
    return request;
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Returns the body of the response; {@code '} stands for a quote. */
  public String graphql(DefraNode node, String request) throws IOException, InterruptedException {
    String body = "{\"query\":\"" + request.replace("'", "\\\"") + "\"}";
    return sendRequest(node, "POST", "/api/v0/graphql", body).body().strip();
  }
}
