package io.defradb.graphql.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.GraphqlLimits;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.parse.Inclusion;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.OperationParser;
import io.defradb.json.JsonTrees;
import io.defradb.query.plan.ViewQueries;
import io.defradb.request.Request;
import io.defradb.request.RootField;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the query that defines a database view from GraphQL text to its stored JSON, and from
 * that JSON to an executable selection. Stored queries may have been patched by hand, so they pass
 * the same parser and validator as any request. Safe for use by many threads.
 */
public final class StoredViewQueries implements ViewQueries {
  private static final String INVALID = "the query provided is not valid as a View";

  private final GraphqlParser parser;

  public StoredViewQueries(GraphqlParser parser) {
    this.parser = parser;
  }

  /**
   * Parses the query of a new view.
   *
   * @param query a selection of a collection, without enclosing braces
   * @param transformJson a lens, or null for none
   * @throws DefraException INVALID_REQUEST
   */
  public CollectionVersion.Source.Query source(
      String query, @Nullable String transformJson, Catalog catalog) {
    String text = "query { " + query + " }";
    Request request = parser.parse(text, null, Map.of(), catalog).asked();
    List<RootField> fields = request.fields();
    if (fields.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_REQUEST, INVALID, "Reason", "No query provided");
    }
    if (!(fields.getFirst() instanceof Select)) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          INVALID,
          "Query",
          query,
          "Reason",
          "Internal error, cast failed");
    }
    if (fields.size() > 1) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          INVALID,
          "Reason",
          "a view reads one collection, add a view for each");
    }
    GraphqlLimits limits = GraphqlLimits.DEFAULT;
    Document document = OperationParser.parse(text, limits.syntax());
    var writer = new QueryJson(Inclusion.collector(document, Map.of(), limits.fieldsMax()));
    String json = writer.first(document.operations().getFirst()).toString();
    return new CollectionVersion.Source.Query(json, transformJson);
  }

  @Override
  public Select of(CollectionVersion view, Catalog catalog) {
    String json =
        view.query()
            .map(CollectionVersion.Source.Query::queryJson)
            .orElseThrow(
                () -> new DefraException(ErrorCode.INVALID_REQUEST, INVALID, "Name", view.name()));
    Request request = parser.parse(QueryText.of(tree(json)), null, Map.of(), catalog).asked();
    if (request.fields().getFirst() instanceof Select select) {
      return select;
    }
    throw new DefraException(ErrorCode.INVALID_REQUEST, INVALID, "Name", view.name());
  }

  static JsonNode tree(String json) {
    try {
      return JsonTrees.parseLossless(json.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new DefraException(ErrorCode.CORRUPT, "a view's stored query is not valid JSON", e);
    }
  }
}
