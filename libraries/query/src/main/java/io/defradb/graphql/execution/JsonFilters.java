package io.defradb.graphql.execution;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.Catalog;
import io.defradb.db.ValueRange;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.GraphqlParser;
import io.defradb.json.PlainJson;
import io.defradb.query.filter.FilterTests;
import io.defradb.request.Filter;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.v019.json.JsonBody;
import io.defradb.v019.query.OperandTypes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compiles a GraphQL filter given as JSON into a predicate on documents, as used by filtered
 * replication and the filtered change feed. Thread-safe.
 */
public record JsonFilters(GraphqlParser graphqlParser) {
  /**
   * Compiles a filter of a collection's own fields.
   *
   * @param filter a JSON object
   * @throws io.defradb.error.DefraException of category INVALID if the filter does not fit the
   *     collection, or concerns related documents
   */
  public DocumentFilter.Test compile(
      CollectionVersion collection, JsonNode filter, Catalog catalog) {
    var kinds = new HashMap<String, FieldKind>();
    for (CollectionField field : collection.fields()) {
      if (field.isStored() && field.kind() instanceof SchemaFieldKind.Scalar) {
        kinds.put(field.name(), collection.valueKind(field));
      }
    }
    Filter parsed =
        graphqlParser.objectFilter(collection.name(), PlainJson.object(filter), catalog);
    return new DocumentFilter.Test(
        kinds, FilterTests.of(kinds, parsed, new OperandTypes()), required(kinds, parsed));
  }

  /** Returns the fields for which a filter lists the allowed values. */
  private static Map<String, List<Value>> required(Map<String, FieldKind> kinds, Filter filter) {
    Map<String, List<Value>> required = new TreeMap<>();
    for (Filter part : filter.conjuncts().toList()) {
      if (part instanceof Filter.OnField field
          && field.path().isEmpty()
          && field.condition() instanceof Filter.Condition.Compare compare) {
        FieldKind kind = kinds.get(field.name());
        List<Value> values =
            compare.operator().equals("_in") && compare.operand() instanceof Value.Items items
                ? items.values()
                : compare.operator().equals("_eq")
                    ? List.of(compare.operand())
                    : List.of(Value.NULL);
        if (kind != null
            && values.stream().allMatch(it -> !it.isNull() && ValueRange.isSortable(kind, it))) {
          required.putIfAbsent(field.name(), values);
        }
      } else if (part instanceof Filter.Or or) {
        or.parts().stream()
            .map(it -> required(kinds, it))
            .reduce(JsonFilters::either)
            .ifPresent(it -> it.forEach(required::putIfAbsent));
      }
    }
    return required;
  }

  private static Map<String, List<Value>> either(
      Map<String, List<Value>> first, Map<String, List<Value>> second) {
    first.keySet().retainAll(second.keySet());
    first.replaceAll((name, values) ->
        Stream.concat(values.stream(), second.getOrDefault(name, List.of()).stream())
            .distinct()
            .toList());
    return first;
  }

  /** Compiles a filter that is given as JSON text. */
  public static DocumentFilter.Test parse(
      CollectionVersion collection, String filter, Catalog catalog) {
    return new JsonFilters(new GraphqlParser())
        .compileForNode(collection, JsonBody.parse(filter), catalog);
  }

  /**
   * Compiles a filter by which the node selects documents for replication or retention. It must not
   * name a secret field, because the selection would reveal the values, and nodes without the keys
   * would select other documents.
   */
  public DocumentFilter.Test compileForNode(
      CollectionVersion collection, JsonNode filter, Catalog catalog) {
    if (!collection.fieldPolicies().isEmpty()) {
      for (Filter leaf :
          graphqlParser
              .objectFilter(collection.name(), PlainJson.object(filter), catalog)
              .leaves()
              .toList()) {
        if (leaf instanceof Filter.OnField field && collection.isSecret(field.name())) {
          throw new DefraException(
              ErrorCode.INVALID_REQUEST,
              "a field with a read permission cannot filter replication or retention",
              "Field",
              field.name());
        }
      }
    }
    return compile(collection, filter, catalog);
  }
}
