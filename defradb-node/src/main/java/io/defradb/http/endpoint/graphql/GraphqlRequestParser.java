package io.defradb.http.endpoint.graphql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.http.HttpCall;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.Simple;
import io.defradb.json.PlainJson;
import io.defradb.v019.json.JsonBody;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the GraphQL query, operation name, variables and extensions from the URL parameters or
 * JSON body of an HTTP request. A request with parts in both is rejected.
 */
final class GraphqlRequestParser {
  static final JsonShape SHAPE =
      JsonShape.of("http.GraphQLRequest")
          .text("query")
          .text("operationName")
          .with("variables", Simple.OBJECT)
          .with("extensions", Simple.RAW);

  private static final String SSE_CLIENT_TYPE = "application/json; charset=utf-8";
  private static final List<String> FETCH_AGENTS = List.of("Bun/", "Deno/", "node-fetch");
  private static final JsonNode NONE = JsonNodeFactory.instance.objectNode();

  private GraphqlRequestParser() {}

  static GraphqlCall parse(HttpCall call) {
    ResponseFormat format = ResponseFormat.preferred(call.header("Accept"));
    String query = call.query("query");
    String name = Objects.requireNonNullElse(call.query("operationName"), "");
    if (query != null && !query.isEmpty()) {
      if (call.hasBody()) {
        throw split();
      }
      GraphqlRequest request = request(query, name, object(call.query("variables")));
      return graphqlCall(call, request, format, extensions(call.query("extensions"), format));
    }
    JsonMembers body = call.bodyJson(SHAPE);
    GraphqlRequest request = request(body);
    // Some clients repeat the name in the URL, for the logs of proxies.
    if ((!name.isEmpty() && !name.equals(body.text("operationName")))
        || !object(call.query("variables")).isEmpty()
        || !object(call.query("extensions")).isEmpty()) {
      throw split();
    }
    JsonNode extensions = body.get("extensions");
    return graphqlCall(call, request, format, isStrict(format) ? checked(extensions) : extensions);
  }

  /** Programs for the Go node accept an event stream too, and keep that node's format. */
  private static GraphqlCall graphqlCall(
      HttpCall call, GraphqlRequest request, ResponseFormat accepted, JsonNode extensions) {
    String after = after(call, extensions);
    boolean isPlain = accepted == ResponseFormat.EVENTS && after == null && !isSseClient(call);
    return new GraphqlCall(request, isPlain ? ResponseFormat.PLAIN : accepted, after);
  }

  /**
   * Returns whether a request has the headers of the {@code graphql-sse} client, which does not
   * name its protocol. OkHttp and .NET send the same content type, so the request must also come
   * from JavaScript's {@code fetch}, which never adds a charset to a given type.
   */
  private static boolean isSseClient(HttpCall call) {
    String agent = call.header("User-Agent");
    boolean isFetch =
        call.header("Origin") != null // browsers
            || call.header("Sec-Fetch-Mode") != null // Node.js
            || (agent != null && FETCH_AGENTS.stream().anyMatch(agent::startsWith));
    return isFetch && SSE_CLIENT_TYPE.equals(call.header("Content-Type"));
  }

  /** Returns whether a format rejects invalid extensions, which the Go node ignores. */
  private static boolean isStrict(ResponseFormat format) {
    return format == ResponseFormat.GRAPHQL_RESPONSE || format == ResponseFormat.LINES;
  }

  private static JsonNode extensions(@Nullable String json, ResponseFormat format) {
    try {
      return object(json);
    } catch (DefraException invalid) {
      if (isStrict(format)) {
        throw invalid;
      }
      return NONE;
    }
  }

  /** Returns the start of a resumable subscription. An EventSource resumes by a header. */
  private static @Nullable String after(HttpCall call, JsonNode extensions) {
    JsonNode after = extensions.path("after");
    if (after.isMissingNode() || after.isNull()) {
      return null;
    }
    String lastEvent = call.header("Last-Event-ID");
    return lastEvent == null || lastEvent.isEmpty() ? after.asText() : lastEvent;
  }

  private static DefraException split() {
    return new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        "give the GraphQL request either in the URL or in the body, not in both");
  }

  /** Returns the request in the members of a {@link #SHAPE}. */
  static GraphqlRequest request(JsonMembers body) {
    return request(body.text("query"), body.text("operationName"), checked(body.get("variables")));
  }

  private static GraphqlRequest request(String query, String operationName, JsonNode variables) {
    return new GraphqlRequest(query, operationName, PlainJson.members(variables));
  }

  private static JsonNode object(@Nullable String json) {
    return json == null || json.isEmpty() ? NONE : checked(JsonBody.parse(json));
  }

  private static JsonNode checked(JsonNode object) {
    if (object.isMissingNode() || object.isNull()) {
      return NONE;
    }
    JsonBody.DECODER.check(object, Simple.OBJECT, null);
    return object;
  }
}
