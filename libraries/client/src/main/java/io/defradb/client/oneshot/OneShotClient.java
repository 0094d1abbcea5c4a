package io.defradb.client.oneshot;

import io.defradb.client.NodeAnswer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A fast-starting HTTP client for short-lived CLI commands, which sends each request to a DefraDB
 * node on a new connection. Connection failures are {@code UNAVAILABLE}, with the messages of the
 * Go node's commands. Every response is returned, errors too.
 */
public final class OneShotClient {
  private static final String API = "/api/v0";
  private static final int ANSWER_BYTES_MAX = 1 << 30;

  private final NodeUrl node;
  private final Map<String, String> headers;
  private final OneShotTransport transport;

  /**
   * A response whose body is still to be read.
   *
   * @param isEventStream whether the body consists of server-sent events
   */
  public record Opened(int status, InputStream body, boolean isEventStream)
      implements AutoCloseable {

    @Override
    public void close() throws IOException {
      body.close();
    }
  }

  /**
   * @param node result of {@link #parse}
   * @param headers headers of every request
   * @param connectMax time limit of a connection attempt
   * @param silenceMax time limit for the response and for its next bytes; zero = none
   * @param trusted a PEM file with the only trusted certificates; {@code null} = those of the
   *     platform
   */
  public OneShotClient(
      NodeUrl node,
      Map<String, String> headers,
      Duration connectMax,
      Duration silenceMax,
      @Nullable Path trusted) {
    this(node, headers, connectMax, silenceMax, trusted, null);
  }

  /**
   * Creates a client that can log in by a certificate.
   *
   * @param certificate a PEM file, see {@link io.defradb.client.ClientCertificate}; {@code null} =
   *     none
   */
  public OneShotClient(
      NodeUrl node,
      Map<String, String> headers,
      Duration connectMax,
      Duration silenceMax,
      @Nullable Path trusted,
      @Nullable Path certificate) {
    this.node = node;
    this.headers = Map.copyOf(headers);
    this.transport = new OneShotTransport(connectMax, silenceMax, trusted, certificate);
  }

  /** Parses a URL or {@code host:port}. Throws {@code INVALID_CONFIG}. */
  public static NodeUrl parse(String node) {
    return NodeUrl.parse(node);
  }

  /** Escapes a path segment. */
  public static String escape(String segment) {
    return Urls.escape(segment);
  }

  /**
   * Sends a request and returns its response.
   *
   * @param path relative to {@code /api/v0}
   * @param body {@code null} = none
   */
  public NodeAnswer send(
      String method, String path, Map<String, String> parameters, byte @Nullable [] body) {
    OneShotRequest request = request(method, path, parameters, body);
    try (Opened opened = transport.send(request)) {
      byte[] bytes = opened.body().readNBytes(ANSWER_BYTES_MAX);
      return new NodeAnswer(opened.status(), bytes);
    } catch (IOException e) {
      throw unavailable(request, e);
    }
  }

  /**
   * Sends a request and returns a response whose body is still to be read. The caller must close
   * it.
   */
  public Opened open(
      String method, String path, Map<String, String> parameters, byte @Nullable [] body) {
    OneShotRequest request = request(method, path, parameters, body);
    try {
      return transport.send(request);
    } catch (IOException e) {
      throw unavailable(request, e);
    }
  }

  private OneShotRequest request(
      String method, String path, Map<String, String> parameters, byte @Nullable [] body) {
    String below = API + path.replaceAll("/+", "/") + Urls.query(parameters);
    return new OneShotRequest(method, node, below, headers, body);
  }

  private static DefraException unavailable(OneShotRequest request, IOException cause) {
    String method = request.method();
    String verb = method.charAt(0) + method.substring(1).toLowerCase(Locale.ROOT);
    String reason = String.valueOf(cause.getMessage());
    return new DefraException(
        ErrorCode.UNAVAILABLE, verb + " \"" + request.url() + "\": " + reason, Map.of(), cause);
  }
}
