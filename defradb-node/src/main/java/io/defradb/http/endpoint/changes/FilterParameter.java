package io.defradb.http.endpoint.changes;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.Catalog;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.schema.CollectionVersion;
import io.defradb.v019.json.JsonBody;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Parses the {@code filter} query parameter of the change feed's HTTP endpoints and compiles its
 * GraphQL filters into a document predicate for each collection.
 *
 * @param filters an object of query filters by collection name
 */
record FilterParameter(JsonFilters filterCompiler, JsonNode filters) implements DocumentFilter {
  static final String NAME = "filter";
  static final String MEANING =
      "only documents that match: a JSON object of GraphQL filters by collection";

  static DocumentFilter of(Parameters parameters, GraphqlParser graphqlParser) {
    return Objects.requireNonNullElse(named(NAME, parameters, graphqlParser), DocumentFilter.NONE);
  }

  /** Parses a parameter in the format of {@code filter}; {@code null} if it is missing. */
  static @Nullable DocumentFilter named(
      String name, Parameters parameters, GraphqlParser graphqlParser) {
    String text = parameters.text(name);
    if (text == null) {
      return null;
    }
    JsonNode filters = JsonBody.parse(text);
    boolean isValid = filters.isObject();
    for (JsonNode filter : filters) {
      isValid &= filter.isObject();
    }
    if (!isValid) {
      throw Parameters.invalid(name, text, "an object with an object for each collection");
    }
    return new FilterParameter(new JsonFilters(graphqlParser), filters);
  }

  @Override
  public Map<String, Test> tests(Catalog catalog) {
    var tests = new HashMap<String, Test>();
    for (Map.Entry<String, JsonNode> filter : filters.properties()) {
      tests.put(filter.getKey(), test(filter.getKey(), filter.getValue(), catalog));
    }
    return tests;
  }

  private Test test(String name, JsonNode filter, Catalog catalog) {
    CollectionVersion collection =
        catalog
            .activeByName(name)
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.INVALID_ARGUMENT, "collection not found", "Name", name));
    return filterCompiler.compile(collection, filter, catalog);
  }
}
