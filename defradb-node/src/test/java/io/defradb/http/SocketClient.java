package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Speaks {@code graphql-transport-ws} through the JDK's WebSocket. It reads only while a test waits
 * for a message. In all texts, {@code '} stands for a quote.
 */
public final class SocketClient implements WebSocket.Listener, AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
  private final StringBuilder parts = new StringBuilder();
  private final WebSocket socket;

  /** Connects to a node; {@code headers} are names and values in turn. */
  public SocketClient(HttpClient http, String url, String... headers) {
    WebSocket.Builder builder = http.newWebSocketBuilder().subprotocols("graphql-transport-ws");
    for (int i = 0; i < headers.length; i += 2) {
      builder.header(headers[i], headers[i + 1]);
    }
    URI address = URI.create(url.replaceFirst("http", "ws") + "/api/v0/graphql");
    socket = builder.buildAsync(address, this).join();
  }

  public SocketClient send(String message) {
    return sendPart(message, true);
  }

  SocketClient sendPart(String part, boolean isLast) {
    socket.sendText(part.replace('\'', '"'), isLast).join();
    return this;
  }

  public SocketClient init(String payload) throws InterruptedException {
    send("{'type':'connection_init','payload':" + payload + "}");
    assertThat(next()).isEqualTo("{'type':'connection_ack'}");
    return this;
  }

  public SocketClient subscribe(String id, String query) {
    return subscribe(id, query, "null");
  }

  private SocketClient subscribe(String id, String query, String extensions) {
    return send(
        "{'id':'%s','type':'subscribe','payload':{'query':'%s','extensions':%s}}"
            .formatted(id, query.replace("'", "\\'"), extensions));
  }

  public SocketClient resume(String id, String query, String after) {
    return subscribe(id, query, "{'after':'" + after + "'}");
  }

  /** Starts a subscription, waits until it runs, and returns its cursor. */
  public String follow(String id, String query) throws Exception {
    JsonNode extensions = resume(id, query, "now").payload().get("extensions");
    assertThat(extensions.get("heartbeat").asBoolean()).isTrue();
    return extensions.get("cursor").asText();
  }

  /** Returns the next message, or {@code closed} with the code and the reason. */
  public String next() throws InterruptedException {
    if (received.isEmpty()) {
      socket.request(1);
    }
    return Objects.requireNonNull(received.poll(2, TimeUnit.MINUTES), "no message")
        .replace('"', '\'');
  }

  /** Returns the payload of the next message, which must be a result. */
  public JsonNode payload() throws Exception {
    String message = next();
    assertThat(message).contains("'type':'next'");
    return JSON.readTree(message.replace('\'', '"')).get("payload");
  }

  /** Returns the documents of the next event, without quotes. */
  public String event() throws Exception {
    JsonNode payload = payload();
    return payload.at("/extensions/heartbeat").asBoolean()
        ? event()
        : payload.get("data").elements().next().toString().replace("\"", "");
  }

  @Override
  public void onOpen(WebSocket opened) {}

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
    parts.append(part);
    if (isLast) {
      received.add(parts.toString());
      parts.setLength(0);
    } else {
      from.request(1);
    }
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket from, int code, String reason) {
    received.add("closed " + code + " " + reason);
    return null;
  }

  @Override
  public void onError(WebSocket from, Throwable failure) {
    received.add("failed " + failure);
  }

  @Override
  public void close() {
    socket.abort();
  }
}
