package io.defradb.sourcehub.chain;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.json.JsonTrees;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Looks up executed transactions by the JSON-RPC of CometBFT. Thread-safe. */
public final class CometClient {
  private static final int RESPONSE_BYTES_MAX = 16 << 20;
  private static final String REQUEST =
      "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"tx\",\"params\":{\"hash\":\"%s\",\"prove\":false}}";

  private final URI uri;
  private final HttpClient client;

  /** The result of a transaction in a block; the code 0 means success. */
  record Result(long height, int code, String codespace, String log, byte[] data) {}

  /** Creates the client for a URL with the scheme {@code tcp}, {@code http} or {@code https}. */
  public CometClient(String address) {
    this.uri = parse(address);
    this.client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  private static URI parse(String address) {
    String rule = "the address of CometBFT must be a URL such as tcp://localhost:26657";
    try {
      var uri = new URI(address.replaceFirst("^tcp://", "http://"));
      if (uri.getHost() == null
          || !("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
        throw ChainErrors.invalidSetting(rule, address);
      }
      return uri;
    } catch (URISyntaxException malformed) {
      throw ChainErrors.invalidSetting(rule, address);
    }
  }

  /** Returns the result of a transaction; empty if it is in no block yet. */
  Optional<Result> find(byte[] hash) {
    try {
      JsonNode response =
          JsonTrees.parse(post(REQUEST.formatted(Base64.getEncoder().encodeToString(hash))));
      JsonNode error = response.path("error");
      if (error.isObject()) {
        if (error.path("data").asText().contains("not found")) {
          return Optional.empty();
        }
        throw ChainErrors.unavailable("CometBFT: " + error);
      }
      JsonNode found = response.path("result");
      JsonNode result = found.path("tx_result");
      if (!found.path("hash").asText().equalsIgnoreCase(HexFormat.of().formatHex(hash))
          || !result.isObject()) {
        throw ChainErrors.implausible("CometBFT has not sent the requested transaction");
      }
      return Optional.of(
          new Result(
              found.path("height").asLong(),
              result.path("code").asInt(),
              result.path("codespace").asText(),
              result.path("log").asText(),
              Base64.getDecoder().decode(result.path("data").asText(""))));
    } catch (IOException | IllegalArgumentException malformed) {
      throw ChainErrors.implausible("the response of CometBFT cannot be read");
    }
  }

  private byte[] post(String body) {
    var received = new ByteArrayOutputStream();
    var request =
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    var response =
        client.sendAsync(
            request,
            HttpResponse.BodyHandlers.ofByteArrayConsumer(
                part -> part.ifPresent(bytes -> append(received, bytes))));
    try {
      response.get(ChainConnection.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      return received.toByteArray();
    } catch (ExecutionException failure) {
      throw ChainErrors.unavailable("CometBFT: " + failure.getCause());
    } catch (TimeoutException late) {
      throw ChainErrors.unavailable("CometBFT does not respond");
    } catch (InterruptedException stop) {
      throw ChainErrors.interrupted();
    } finally {
      response.cancel(true);
    }
  }

  private static void append(ByteArrayOutputStream received, byte[] bytes) {
    if (received.size() + bytes.length > RESPONSE_BYTES_MAX) {
      throw ChainErrors.implausible("the response of CometBFT is too large");
    }
    received.writeBytes(bytes);
  }
}
