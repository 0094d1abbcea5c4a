package io.defradb.http.endpoint.graphql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.error.DefraException;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.http.HttpCall;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.Simple;
import io.defradb.json.PlainJson;
import io.defradb.v019.json.JsonBody;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the GraphQL query, operation name, variables and extensions from the URL parameters or
 * JSON body of an HTTP request. A non-empty {@code query} parameter takes precedence over the body,
 * on POST too.
 */
final class GraphqlRequestParser {
  static final JsonShape SHAPE =
      JsonShape.of("http.GraphQLRequest")
          .text("query")
          .text("operationName")
          .with("variables", Simple.OBJECT);

  private static final String SSE_CLIENT_TYPE = "application/json; charset=utf-8";
  private static final JsonNode NONE = JsonNodeFactory.instance.objectNode();

  private GraphqlRequestParser() {}

  static GraphqlCall parse(HttpCall call) {
    ResponseFormat format = ResponseFormat.preferred(call.header("Accept"));
    String query = call.query("query");
    if (query != null && !query.isEmpty()) {
      String name = call.query("operationName");
      GraphqlRequest request =
          request(query, name == null ? "" : name, object(call.query("variables")));
      String extensions = call.query("extensions");
      // An EventSource of an existing program listens for unnamed events only.
      return format == ResponseFormat.EVENTS && extensions == null
          ? new GraphqlCall(request, ResponseFormat.PLAIN, null)
          : new GraphqlCall(request, format, after(call, extensions(extensions, format)));
    }
    JsonMembers body = call.bodyJson(SHAPE);
    GraphqlRequest request =
        request(body.text("query"), body.text("operationName"), checked(body.get("variables")));
    JsonNode extensions = body.get("extensions");
    // Existing programs accept an event stream, too. The client of graphql-sse names its charset.
    if (format == ResponseFormat.EVENTS
        && !extensions.isObject()
        && !SSE_CLIENT_TYPE.equals(call.header("Content-Type"))) {
      format = ResponseFormat.PLAIN;
    }
    return new GraphqlCall(
        request,
        format,
        after(call, format == ResponseFormat.PLAIN ? extensions : checked(extensions)));
  }

  /** Parses the parameter {@code extensions}. The Go node's format ignores an invalid one. */
  private static JsonNode extensions(@Nullable String json, ResponseFormat format) {
    try {
      return object(json);
    } catch (DefraException invalid) {
      if (format == ResponseFormat.PLAIN) {
        return NONE;
      }
      throw invalid;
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
