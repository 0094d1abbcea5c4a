package io.defradb.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.acp.Principal;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.ParsedRequest;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.v019.Dialect;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers GraphQL requests with JSON, like the HTTP API, with the GraphQL parser, the query runner
 * and a {@link FakeStore}.
 */
final class InMemoryNode {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final FakeStore store = new FakeStore(List.of());
  private final GraphqlParser graphqlParser = new GraphqlParser();
  private final RequestRunner runner =
      Dialect.newRequestRunner(QueryLimits.DEFAULT, ViewQueries.NONE);

  void addSchema(String sdl) {
    new CollectionEditor().add(store, sdl);
  }

  int openCursors() {
    return store.openCursors();
  }

  /**
   * Returns {@code {"data":…}} or {@code {"errors":…,"data":null}}. A failing request changes
   * nothing.
   */
  JsonNode answer(String query, @Nullable String operationName, Map<String, Object> variables) {
    ParsedRequest parsed = graphqlParser.parse(query, operationName, variables, store);
    if (parsed instanceof ParsedRequest.Invalid invalid) {
      return failed(invalid.messages());
    }
    if (parsed instanceof ParsedRequest.IntrospectionResult introspectionResult) {
      return data(introspectionResult.dataJson().toUtf8());
    }
    var out = new JsonWriter();
    Runnable undo = store.undo();
    try {
      runner.run(parsed.asked(), store, Principal.ANONYMOUS, out);
    } catch (DefraException e) {
      undo.run();
      return failed(List.of(e.getMessage()));
    }
    return data(new String(out.toBytes(), StandardCharsets.UTF_8));
  }

  private static JsonNode data(String json) {
    ObjectNode answer = JSON.createObjectNode();
    answer.set("data", read(json));
    return canonical(answer);
  }

  private static JsonNode failed(List<String> messages) {
    ObjectNode answer = JSON.createObjectNode();
    var errors = answer.putArray("errors");
    messages.forEach(it -> errors.addObject().put("message", it));
    answer.putNull("data");
    return answer;
  }

  /** Returns the tree with numbers in one format, because the reference prints 2 for 2.0. */
  static JsonNode canonical(JsonNode node) {
    return read(node.toString().replaceAll("(\\d)\\.0([,}\\]])", "$1$2"));
  }

  private static JsonNode read(String json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
