package io.defradb.cli.migrate;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.CommandTokens;
import io.defradb.client.NodeAnswer;
import io.defradb.client.NodeTokens;
import io.defradb.client.oneshot.NodeUrl;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.identity.Identity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client with which {@code defradb migrate} sends JSON and GraphQL requests to the old or
 * the new node. Exceptions contain the node's URL and its own error text.
 */
final class NodeApi {
  static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
              .build());

  private static final Duration CONNECT_MAX = Duration.ofSeconds(10);

  /** The read timeout. A node sends nothing while it fetches documents. */
  private static final Duration SILENCE_MAX = Duration.ofMinutes(10);

  private final NodeUrl url;
  private final @Nullable NodeTokens tokens;
  private final @Nullable Path trusted;

  /**
   * @param identity the caller; {@code null} = anonymous
   * @param trusted a PEM file with the only trusted certificates; {@code null} = those of the
   *     platform
   */
  NodeApi(NodeUrl url, @Nullable Identity identity, @Nullable Path trusted) {
    this.url = url;
    this.tokens =
        identity == null ? null : CommandTokens.of(url, trusted, identity, null, Clock.systemUTC());
    this.trusted = trusted;
  }

  NodeUrl url() {
    return url;
  }

  boolean hasIdentity() {
    return tokens != null;
  }

  /** Returns the same API for anonymous requests. */
  NodeApi anonymous() {
    return new NodeApi(url, null, trusted);
  }

  /**
   * Creates a client with a new token for each request: tokens expire sooner than a migration ends.
   */
  private OneShotClient client() {
    Map<String, String> headers =
        tokens == null ? Map.of() : Map.of("Authorization", "Bearer " + tokens.get());
    return new OneShotClient(url, headers, CONNECT_MAX, SILENCE_MAX, trusted);
  }

  JsonNode get(String path, Map<String, String> parameters) {
    return result(client().send("GET", path, parameters, null), path);
  }

  JsonNode post(String path, JsonNode body) {
    return result(answer("POST", path, body), path);
  }

  /** Sends a text that is not JSON, with one query parameter. */
  void postText(String path, String parameter, String value, String body) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    result(client().send("POST", path, Map.of(parameter, value), bytes), path);
  }

  /** Returns the response whatever its status; throws only if the connection fails. */
  NodeAnswer answer(String method, String path, JsonNode body) {
    return client().send(method, path, Map.of(), body.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a response as a stream. */
  OneShotClient.Opened open(String path, Map<String, String> parameters) {
    OneShotClient.Opened opened = client().open("GET", path, parameters, null);
    if (opened.status() != 200) {
      throw new CommandException(url + path + ": status " + opened.status());
    }
    return opened;
  }

  /** Runs a GraphQL request and returns its {@code data}. */
  JsonNode graphql(String query) {
    JsonNode answer = post("/graphql", JSON.createObjectNode().put("query", query));
    if (answer.hasNonNull("errors")) {
      var texts = new StringJoiner("\n");
      answer.get("errors").forEach(error -> texts.add(error.path("message").asText()));
      throw new CommandException(url + ": " + texts);
    }
    return answer.path("data");
  }

  private JsonNode result(NodeAnswer answer, String path) {
    if (!answer.isSuccess()) {
      throw new CommandException(url + path + ": " + error(answer));
    }
    try {
      return answer.body().length == 0 ? JSON.nullNode() : JSON.readTree(answer.body());
    } catch (IOException notJson) {
      throw new CommandException(url + path + ": the response is not JSON, is it a DefraDB node?");
    }
  }

  /** Returns the node's own error text. */
  static String error(NodeAnswer answer) {
    try {
      String text = JSON.readTree(answer.body()).path("error").asText("");
      return text.isEmpty() ? "status " + answer.status() : text;
    } catch (IOException notJson) {
      return "status " + answer.status() + " " + answer.text().strip();
    }
  }
}
