package io.defradb.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.BearerTokens;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A client for the HTTP API of one DefraDB node, including GraphQL requests, schemas and the change
 * feed. If the node is unreachable or too slow, it throws {@code UNAVAILABLE}; an error response
 * becomes a {@link NodeRefusal}. Safe for use by many threads; interruptible.
 *
 * <p>Applications use {@link DefraClient}, which adds typed collections. The connectors use this
 * class, because their plugins do not contain {@code defradb-objects}.
 */
@PublicApi
public sealed class NodeClient permits DefraClient {
  static final String API = "/api/v0";
  private static final int ERROR_TEXT_MAX = 2000;

  /** The text of a conflict: equal on all routes, and without a code on most. */
  private static final String CONFLICT = "transaction conflict. Please retry";

  /**
   * The parser has no size limits: the node limits values, and one rejected here could never be
   * read.
   */
  private final ObjectMapper json =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder()
                      .maxStringLength(Integer.MAX_VALUE)
                      .maxNameLength(Integer.MAX_VALUE)
                      .build())
              .build());

  private final ClientSettings settings;
  private final String address;
  private final ProxiedClient client;

  public NodeClient(ClientSettings settings) {
    this.settings = settings;
    this.address = address(settings.url());
    this.client =
        new ProxiedClient(
            settings.url(), settings.connectTimeout(), settings.tls(), settings.proxy());
  }

  /**
   * Returns the address of the node without a trailing slash and without the API's path. The user
   * may have copied it with that path, for example the GraphQL endpoint that a node prints at its
   * start.
   */
  private static String address(URI url) {
    String path = url.getRawPath() == null ? "" : url.getRawPath().replaceAll("/+$", "");
    return url.getScheme() + "://" + url.getRawAuthority() + path.replaceFirst(API + "(/.*)?$", "");
  }

  /**
   * Sends one request and returns its response, whatever the status.
   *
   * @param path begins with a slash and includes the query; it is appended to the path of the
   *     node's address
   */
  public NodeAnswer exchange(String method, String path, byte @Nullable [] body)
      throws InterruptedException {
    return receive(
        method,
        path,
        body,
        (head, answer) -> new NodeAnswer(head.statusCode(), answer.readAllBytes()));
  }

  /**
   * Sends a request and returns the parsed body, null if it is empty. Throws if the status is not a
   * success.
   */
  public JsonNode call(String method, String path, byte @Nullable [] body)
      throws InterruptedException {
    return parse(receive(method, API + path, body, this::successBody));
  }

  /** Returns the unparsed body of a response. Throws if the status is not a success. */
  byte[] successBody(HttpResponse<?> head, InputStream body) throws IOException {
    byte[] bytes = body.readAllBytes();
    if (head.statusCode() / 100 != 2) {
      throw refusal(head, bytes);
    }
    if (head.headers().firstValue("Content-Type").orElse("").startsWith("text/html")) {
      throw unavailable(new IOException("the response is a web page, perhaps of a proxy"));
    }
    return bytes;
  }

  public boolean isHealthy() throws InterruptedException {
    try {
      return exchange("GET", "/health-check", null).isSuccess();
    } catch (DefraException e) {
      return false;
    }
  }

  /**
   * Runs a GraphQL request and returns its {@code data}. GraphQL errors are thrown as {@code
   * INVALID_REQUEST}.
   *
   * @param variables values that Jackson can write. A {@code byte[]} is a Blob; an {@code Instant},
   *     an {@code OffsetDateTime} or a {@code ZonedDateTime} is a DateTime
   */
  public JsonNode graphql(String query, Map<String, ?> variables) throws InterruptedException {
    ObjectNode body = json.createObjectNode().put("query", query);
    body.putPOJO("variables", variables);
    JsonNode answer = call("POST", "/graphql", RequestValues.toJson(body));
    if (answer.hasNonNull("errors")) {
      var texts = new StringJoiner("\n");
      answer.get("errors").forEach(error -> texts.add(error.path("message").asText()));
      throw new NodeRefusal(ErrorCode.INVALID_REQUEST, texts.toString(), 200, answer);
    }
    return answer.path("data");
  }

  /**
   * Runs a GraphQL request like {@link #graphql}, and returns maps, lists and scalars, which any
   * JSON library can write.
   */
  public Map<String, @Nullable Object> query(String query, Map<String, ?> variables)
      throws InterruptedException {
    return json.convertValue(
        graphql(query, variables),
        json.getTypeFactory().constructMapType(Map.class, String.class, Object.class));
  }

  Duration requestTimeout() {
    return settings.requestTimeout();
  }

  public JsonNode addSchema(String sdl) throws InterruptedException {
    return call("POST", "/schema", sdl.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Patches schemas and activates the new versions.
   *
   * @param patch JSON Patch text
   */
  public void patchSchema(String patch) throws InterruptedException {
    call(
        "PATCH",
        "/schema",
        RequestValues.toJson(
            json.createObjectNode().put("Patch", patch).put("SetAsDefaultVersion", true)));
  }

  /** Returns the active version of a collection: {@code {"version":…,"schema":…}}. */
  public JsonNode collection(String name) throws InterruptedException {
    JsonNode found = call("GET", "/collections?name=" + encode(name), null);
    if (found.isEmpty()) {
      throw new DefraException(
          ErrorCode.COLLECTION_NOT_FOUND, "collection not found", "CollectionName", name);
    }
    return found.get(0);
  }

  /**
   * Removes collections from this node, all or none. Other peers keep theirs.
   *
   * @param names at least one
   * @param isForced whether collections with documents may be removed
   */
  public void removeCollections(List<String> names, boolean isForced) throws InterruptedException {
    String query = "name=" + encode(String.join(",", names)) + (isForced ? "&force=true" : "");
    call("DELETE", "/collections?" + query, null);
  }

  /** Returns the peers to which the node pushes commits, as {@code GET /p2p/replicators} does. */
  public JsonNode replicators() throws InterruptedException {
    return call("GET", "/p2p/replicators", null);
  }

  /**
   * Starts to push collections to a peer, or adds to what is pushed there.
   *
   * @param peer a multiaddress, such as {@code /ip4/10.0.0.7/tcp/9171/p2p/12D3…}
   * @param collections at least one name
   * @param filters GraphQL filters by collection name, such as {@code Map.of("User", Map.of("age",
   *     Map.of("_gt", 21)))}: the peer receives only documents that match. Other collections keep
   *     their filter, initially none; an empty map removes it
   */
  public void setReplicator(String peer, List<String> collections, Map<String, ?> filters)
      throws InterruptedException {
    if (collections.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the list of collections is empty; name at least one, or call setReplicator(peer) for all");
    }
    ObjectNode body = replicator(peer);
    body.set("Collections", json.valueToTree(collections));
    if (!filters.isEmpty()) {
      body.putPOJO("Filter", filters);
    }
    call("POST", "/p2p/replicators", RequestValues.toJson(body));
  }

  /** Starts to push all existing collections to a peer. */
  public void setReplicator(String peer) throws InterruptedException {
    call("POST", "/p2p/replicators", RequestValues.toJson(replicator(peer)));
  }

  private ObjectNode replicator(String peer) {
    int end = peer.lastIndexOf("/p2p/");
    ObjectNode body = json.createObjectNode();
    ObjectNode info = body.putObject("Info").put("ID", end < 0 ? "" : peer.substring(end + 5));
    info.putArray("Addrs").add(end < 0 ? peer : peer.substring(0, end));
    return body;
  }

  /**
   * Makes the node receive the changes of collections from its connected peers.
   *
   * @param isNewOnly true = only changes from now on; false = also existing documents and missed
   *     changes
   */
  public void addPeerCollections(List<String> collections, boolean isNewOnly)
      throws InterruptedException {
    call(
        "POST",
        "/p2p/collections" + (isNewOnly ? "?new_only=true" : ""),
        RequestValues.toJson(json.valueToTree(collections)));
  }

  /** Ends the node's subscriptions to the changes of collections on its peers. */
  public void removePeerCollections(List<String> collections) throws InterruptedException {
    call("DELETE", "/p2p/collections", RequestValues.toJson(json.valueToTree(collections)));
  }

  /** Sends {@code POST /ingest}, as described in the format document. */
  public JsonNode ingest(byte[] batch) throws InterruptedException {
    return call("POST", "/ingest", batch);
  }

  public JsonNode ingestPositions(String sink) throws InterruptedException {
    return call("GET", "/ingest/positions?sink=" + encode(sink), null);
  }

  /** Deletes the stored position of one partition of a sink. */
  public void forgetIngestPosition(String sink, String topic, int partition)
      throws InterruptedException {
    String source = "sink=" + encode(sink) + "&topic=" + encode(topic) + "&partition=" + partition;
    call("DELETE", "/ingest/positions?" + source, null);
  }

  /**
   * Returns one page of the feed, parsed while it arrives. With {@code feed=longpoll} the node
   * waits for the first entry.
   */
  public <I> ChangePage<I> changes(ChangeQuery query, ImageReader<I> images)
      throws InterruptedException {
    return receive(
        request("GET", API + "/changes" + query.toQuery(), null),
        (head, answer) -> {
          if (head.statusCode() != 200) {
            throw refusal(head, answer.readAllBytes());
          }
          return page(answer, images);
        });
  }

  private <I> ChangePage<I> page(InputStream body, ImageReader<I> images) throws IOException {
    try (JsonParser parser = json.getFactory().createParser(body)) {
      ChangePage<I> page = new ChangeParser<>(images).page(parser);
      parser.nextToken(); // the connection is reused only after the end
      return page;
    } catch (JsonProcessingException e) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE, "the node's response is not a page of changes", e);
    }
  }

  public JsonNode changesInfo() throws InterruptedException {
    return call("GET", "/changes/info", null);
  }

  /** Throws {@code UNAVAILABLE} if the address does not belong to a node with a change feed. */
  public void requireFeed() throws InterruptedException {
    boolean isFeed;
    try {
      isFeed = changesInfo().has("feedId");
    } catch (NodeRefusal e) {
      if (e.status() != 404) {
        throw e;
      }
      isFeed = false;
    }
    if (!isFeed) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE, "not a DefraDB node with a change feed", "URL", shownUrl());
    }
  }

  public void releaseChanges(String consumer) throws InterruptedException {
    call("DELETE", "/changes/consumers/" + encode(consumer), null);
  }

  /** Streams documents as of one moment. The caller must close the stream. */
  public <I> SnapshotStream<I> snapshot(SnapshotQuery query, ImageReader<I> images)
      throws InterruptedException {
    HttpResponse<InputStream> answer =
        send(
            request("GET", API + "/changes/snapshot" + query.toQuery(), null),
            HttpResponse.BodyHandlers.ofInputStream());
    InputStream body = new ReadTimeoutBody(answer.body(), settings.requestTimeout());
    if (answer.statusCode() != 200) {
      try (body) {
        throw refusal(answer, body.readAllBytes());
      } catch (IOException e) {
        throw unavailable(e);
      }
    }
    return SnapshotStream.open(json, body, images);
  }

  /** Encodes a value for a path or a query. */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  HttpRequest request(String method, String path, byte @Nullable [] body) {
    var publisher =
        body == null
            ? HttpRequest.BodyPublishers.noBody()
            : HttpRequest.BodyPublishers.ofByteArray(body);
    return client
        .request(URI.create(address + path))
        .timeout(settings.requestTimeout())
        .method(method, publisher)
        .build();
  }

  /** Sends a request that may take part in a transaction. */
  <T> T receive(String method, String path, byte @Nullable [] body, AnswerReader<T> reader)
      throws InterruptedException {
    return receive(request(method, path, body), reader);
  }

  /** Reads a response while it arrives; it must be complete before the request's timeout. */
  <T> T receive(HttpRequest request, AnswerReader<T> reader) throws InterruptedException {
    long deadline = System.nanoTime() + settings.requestTimeout().toNanos();
    HttpResponse<InputStream> answer = send(request, head -> new StreamingBody(deadline));
    try (InputStream body = answer.body()) {
      return reader.read(answer, body);
    } catch (InterruptedIOException e) {
      throw new InterruptedException(e.getMessage());
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  interface AnswerReader<T> {
    T read(HttpResponse<?> head, InputStream body) throws IOException;
  }

  /** Sends a request with a token, and once more if another node has taken the address. */
  private HttpResponse<InputStream> send(
      HttpRequest request, HttpResponse.BodyHandler<InputStream> handler)
      throws InterruptedException {
    if (!(settings.bearerToken() instanceof NodeTokens tokens)) {
      return send(
          request,
          Objects.requireNonNull(settings.bearerToken().get(), "bearerToken has returned null"),
          handler);
    }
    String node = tokens.lastNode();
    HttpResponse<InputStream> answer = send(request, tokens.forLastNode(), handler);
    Optional<String> renewed =
        answer.statusCode() == 401 || answer.statusCode() == 403
            ? tokens.afterRejection(node)
            : Optional.empty();
    if (renewed.isEmpty()) {
      return answer;
    }
    try {
      answer.body().close();
    } catch (IOException e) {
      throw unavailable(e);
    }
    return send(request, renewed.get(), handler);
  }

  /**
   * Sends a request and waits in this thread: the asynchronous API would start a thread per request
   * on two cores.
   */
  private <T> HttpResponse<T> send(
      HttpRequest request, String token, HttpResponse.BodyHandler<T> handler)
      throws InterruptedException {
    HttpRequest sent =
        token.isEmpty()
            ? request
            : HttpRequest.newBuilder(request, (name, value) -> true)
                .header("Authorization", BearerTokens.header(token))
                .build();
    try {
      return client.checked(client.http.send(sent, handler));
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /** Returns the node's address for messages, without a user's name and password. */
  private String shownUrl() {
    return settings.url().toString().replaceFirst("(?<=://)[^/?#]*@", "***@");
  }

  private DefraException unavailable(IOException e) {
    Map<String, Object> context = new LinkedHashMap<>();
    context.put("URL", shownUrl());
    context.put("Reason", reason(e));
    return new DefraException(
        ErrorCode.UNAVAILABLE, "no response from the node" + client.route(), context, e);
  }

  /**
   * Returns a description of the failure, also where the JDK has none, as for refused connections.
   */
  private static String reason(IOException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvedAddressException) {
        return "unknown host name";
      }
    }
    if (failure.getMessage() != null) {
      return failure.getMessage();
    }
    return failure instanceof ConnectException
        ? "connection refused"
        : failure.getClass().getSimpleName();
  }

  private NodeRefusal refusal(HttpResponse<?> head, byte[] content) {
    int status = head.statusCode();
    JsonNode body;
    try {
      body = json.readTree(content);
    } catch (IOException e) {
      body = json.createObjectNode();
    }
    String text = body.path("error").asText("");
    if (text.isEmpty()) {
      String shown = new String(content, StandardCharsets.UTF_8).strip();
      text = status + ": " + shown.substring(0, Math.min(shown.length(), ERROR_TEXT_MAX));
    }
    ErrorCode code =
        text.equals(CONFLICT) ? ErrorCode.TXN_CONFLICT : code(body.path("code").asText(""), status);
    return new NodeRefusal(code, text, status, body, RetryAfter.of(head.headers()));
  }

  /**
   * Returns the node's own code if this client version recognizes it; otherwise a code for the
   * status.
   */
  private static ErrorCode code(String name, int status) {
    for (ErrorCode code : ErrorCode.values()) {
      if (code.name().equals(name)) {
        return code;
      }
    }
    return switch (status) {
      case 401, 403 -> ErrorCode.FORBIDDEN;
      case 404 -> ErrorCode.COLLECTION_NOT_FOUND;
      case 409 -> ErrorCode.TXN_CONFLICT;
      case 410 -> ErrorCode.FEED_GONE;
      case 413 -> ErrorCode.TOO_LARGE;
      case 408, 425, 429 -> ErrorCode.BUSY;
      case 500 -> ErrorCode.INTERNAL;
      case 501, 505 -> ErrorCode.INVALID_REQUEST;
      // Proxies use their own statuses for an unreachable node, such as 520 to 530.
      default -> status > 500 ? ErrorCode.BUSY : ErrorCode.INVALID_REQUEST;
    };
  }

  JsonNode parse(byte[] body) {
    if (body.length == 0) {
      return json.nullNode();
    }
    try {
      return json.readTree(body);
    } catch (IOException e) {
      throw new DefraException(ErrorCode.UNAVAILABLE, "the node's response is not JSON", e);
    }
  }
}
