package io.defradb.http.endpoint.graphql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.http.HttpCall;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.Simple;
import io.defradb.json.PlainJson;
import io.defradb.v019.json.JsonBody;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the GraphQL query, operation name and variables from the URL parameters or JSON body of
 * an HTTP request. A non-empty {@code query} parameter takes precedence over the body, on POST too.
 */
final class GraphqlRequestParser {
  static final JsonShape SHAPE =
      JsonShape.of("http.GraphQLRequest")
          .text("query")
          .text("operationName")
          .with("variables", Simple.OBJECT);

  private static final JsonNode NONE = JsonNodeFactory.instance.objectNode();

  private GraphqlRequestParser() {}

  static GraphqlRequest parse(HttpCall call) {
    String query = call.query("query");
    if (query != null && !query.isEmpty()) {
      String name = call.query("operationName");
      return request(query, name == null ? "" : name, variables(call.query("variables")));
    }
    JsonMembers body = call.bodyJson(SHAPE);
    return request(body.text("query"), body.text("operationName"), checked(body.get("variables")));
  }

  private static GraphqlRequest request(String query, String operationName, JsonNode variables) {
    return new GraphqlRequest(query, operationName, PlainJson.members(variables));
  }

  private static JsonNode variables(@Nullable String json) {
    return json == null || json.isEmpty() ? NONE : checked(JsonBody.parse(json));
  }

  private static JsonNode checked(JsonNode variables) {
    if (variables.isMissingNode() || variables.isNull()) {
      return NONE;
    }
    JsonBody.DECODER.check(variables, Simple.OBJECT, null);
    return variables;
  }
}
