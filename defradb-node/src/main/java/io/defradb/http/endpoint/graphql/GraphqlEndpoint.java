package io.defradb.http.endpoint.graphql;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code /api/v0/graphql} (GET or POST), which runs GraphQL queries, mutations
 * and subscriptions. Both methods read the {@code query} parameter first.
 */
record GraphqlEndpoint(GraphqlService service, Method method) implements Endpoint {
  private static final String TEXT = "{\"type\":\"string\"}";
  private static final String REQUEST =
      "{\"type\":\"object\",\"properties\":{\"query\":{\"type\":\"string\"},"
          + "\"operationName\":{\"type\":\"string\"},\"variables\":{\"type\":\"object\"}}}";
  private static final String ANSWER =
      "{\"type\":\"object\",\"properties\":{\"data\":{\"type\":\"object\",\"nullable\":true},"
          + "\"errors\":{\"type\":\"array\",\"items\":{\"type\":\"object\",\"properties\":"
          + "{\"message\":{\"type\":\"string\"}}}}}}";

  @Override
  public Operation operation() {
    Operation operation =
        Operation.open(
            method,
            "/graphql",
            method == Method.GET ? "graphql_get" : "graphql_post",
            "graphql",
            "Run a GraphQL request");
    if (method == Method.GET) {
      operation =
          operation
              .query("query", "The request", TEXT)
              .query("operationName", "The operation to run", TEXT)
              .query("variables", "The variables as a JSON object", TEXT);
    } else {
      operation = operation.jsonBody(REQUEST);
    }
    return operation.answers(ANSWER);
  }

  @Override
  public boolean isRestartable() {
    return true; // a mutation is aborted before it is committed
  }

  @Override
  public Response handle(HttpCall call) {
    GraphqlRequest request = GraphqlRequestParser.parse(call);
    GraphqlService.Outcome outcome;
    try {
      outcome = service.run(call, request);
    } catch (DefraException failure) {
      if (failure.code().isStoreFailure()) {
        return storeFailed(failure);
      }
      throw failure;
    }
    if (outcome instanceof GraphqlService.Outcome.Subscribed subscribed) {
      return Response.events(subscribed.events(), false);
    }
    Response response = Response.json(((GraphqlService.Outcome.Answered) outcome).json());
    return method == Method.GET && request.canWrite() ? new Response.Uncached(response) : response;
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
