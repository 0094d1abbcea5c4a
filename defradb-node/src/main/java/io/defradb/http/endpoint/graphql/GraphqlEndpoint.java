package io.defradb.http.endpoint.graphql;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import java.util.List;
import java.util.Map;

/**
 * The HTTP endpoint {@code /api/v0/graphql} (GET or POST), which runs GraphQL queries, mutations
 * and subscriptions. Both methods take the request either from the URL or from the body. The client
 * chooses the {@link ResponseFormat}.
 */
record GraphqlEndpoint(GraphqlService service, Method method) implements Endpoint {

  private static final String ANSWER =
      "{\"type\":\"object\",\"properties\":{\"data\":{\"type\":\"object\",\"additionalProperties\":true,\"nullable\":true},"
          + "\"errors\":{\"type\":\"array\",\"items\":{\"type\":\"object\",\"properties\":"
          + "{\"message\":{\"type\":\"string\"}}}}}}";

  private static final String GRAPHQL_RESPONSE =
      ResponseFormat.GRAPHQL_RESPONSE.mediaType + "; charset=utf-8";
  private static final Map<String, String> VARYING = Map.of("Vary", "Origin, Accept");

  @Override
  public Operation operation() {
    Operation operation =
        Operation.open(
                method,
                "/graphql",
                method == Method.GET ? "graphql_get" : "graphql_post",
                "graphql",
                "Run a GraphQL request")
            .queryOrEmpty("query", "The request, instead of a body")
            .queryOrEmpty("operationName", "The operation to run")
            .queryOrEmpty("variables", "The variables as a JSON object")
            .queryOrEmpty("extensions", "A JSON object whose field after resumes a subscription")
            .answers(ANSWER);
    JsonShape body = GraphqlRequestParser.SHAPE.with("extensions", JsonType.Simple.OBJECT);
    return method == Method.GET ? operation.optionalBody(body) : operation.jsonBody(body);
  }

  @Override
  public boolean isRestartable() {
    return true; // a mutation is aborted before it is committed
  }

  @Override
  public Response handle(HttpCall call) {
    if (method == Method.GET && Operation.GRAPHQL_LINES.equals(call.header("Accept"))) {
      return Response.stream(Operation.GRAPHQL_LINES, new ConnectionStream());
    }
    GraphqlCall graphql = GraphqlRequestParser.parse(call);
    ResponseFormat format = graphql.format();
    if (method == Method.GET
        && format != ResponseFormat.PLAIN
        && service.isMutation(call, graphql.request())) {
      return mutationByGet();
    }
    GraphqlService.Outcome outcome;
    try {
      outcome = service.run(call, graphql);
    } catch (DefraException failure) {
      if (failure.code().isStoreFailure()) {
        return storeFailed(failure);
      }
      throw failure;
    }
    return switch (outcome) {
      case GraphqlService.Outcome.Answered(var json) -> formatted(graphql, Response.json(json));
      case GraphqlService.Outcome.Subscribed(var events) ->
          Response.stream(graphql.eventFormat().contentType(), events);
      case GraphqlService.Outcome.Failed(Failure failure) -> {
        boolean hasStatus = format == ResponseFormat.GRAPHQL_RESPONSE && failure.isInvalid();
        yield formatted(graphql, Response.json(hasStatus ? 400 : 200, failure.json(format)));
      }
    };
  }

  private Response formatted(GraphqlCall graphql, Response json) {
    return switch (graphql.format()) {
      case PLAIN ->
          method == Method.GET && graphql.request().canWrite() ? new Response.Uncached(json) : json;
      case LINES -> json;
      case GRAPHQL_RESPONSE -> new Response.Framed(GRAPHQL_RESPONSE, VARYING, "", json, "");
      case EVENTS ->
          new Response.Framed(
              Operation.EVENT_STREAM,
              VARYING,
              EventFormat.NAMED.before,
              json,
              "\n" + EventFormat.NAMED.end);
    };
  }

  private static Response mutationByGet() {
    JsonWriter json =
        Failure.invalid(List.of("a mutation must be sent by POST"))
            .json(ResponseFormat.GRAPHQL_RESPONSE);
    return new Response.Framed(
        GRAPHQL_RESPONSE,
        Map.of("Allow", "POST", "Cache-Control", "no-store"),
        "",
        Response.json(405, json),
        "");
  }

  /** Returns both forms of an error, because GraphQL clients may read only {@code errors}. */
  private static Response storeFailed(DefraException failure) {
    String message = failure.getMessage();
    var json = new JsonWriter().beginObject().name("errors").beginArray();
    json.beginObject().name("message").string(message).endObject().endArray();
    json.name("data").nullValue();
    json.name("error").string(message).name("code").string(failure.code().name());
    return Response.json(500, json.endObject());
  }
}
