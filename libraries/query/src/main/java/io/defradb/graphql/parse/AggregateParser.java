package io.defradb.graphql.parse;

import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.graphql.schema.Member;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Order;
import io.defradb.request.Select;
import io.defradb.request.Similarity;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the arguments of GraphQL aggregate fields, such as {@code _count} and {@code _sum}, and
 * of {@code _similarity} into the query engine's request model.
 */
final class AggregateParser {
  static final Set<String> FUNCTIONS = Set.of("_count", "_sum", "_avg", "_min", "_max");

  private final TypeSystem types;
  private final FilterParser filters;

  AggregateParser(TypeSystem types, FilterParser filters) {
    this.types = types;
    this.filters = filters;
  }

  /**
   * Parses an aggregate.
   *
   * @param collection collection of the enclosing documents; null at the top level, where targets
   *     are collections
   */
  Aggregate parse(
      String responseName, String function, @Nullable String collection, Arguments arguments) {
    var targets = new ArrayList<Aggregate.Target>();
    for (Map.Entry<String, InputValue> argument : arguments.values().entrySet()) {
      if (argument.getValue() instanceof InputValue.ObjectValue selector) {
        targets.add(target(argument.getKey(), collection, selector.values()));
      }
    }
    if (targets.isEmpty()) {
      throw nothingNamed();
    }
    return new Aggregate(responseName, function, targets);
  }

  static DefraException nothingNamed() {
    return RequestErrors.of("aggregate must be provided with a property to aggregate");
  }

  private Aggregate.Target target(
      String host, @Nullable String collection, Map<String, InputValue> selector) {
    InputValue filter = present(selector.get("filter"));
    InputValue order = present(selector.get("order"));
    InputValue field = present(selector.get("field"));
    String documents = documents(host, collection);
    Filter.Condition elements = documents == null && filter != null ? elements(filter) : null;
    return new Aggregate.Target(
        host,
        field == null ? null : field.text(),
        documents == null ? null : filters.parse(documents, filter, List.of()),
        elements,
        documents == null ? elementOrder(host, order) : OrderParser.parse(order),
        Arguments.page(selector));
  }

  private static Filter.Condition elements(InputValue filter) {
    CompleteFilters.check(filter);
    return ConditionParser.block(filter);
  }

  private static @Nullable InputValue present(@Nullable InputValue inputValue) {
    return inputValue == null || inputValue.isNull() ? null : inputValue;
  }

  /** Returns the collection whose documents {@code host} lists; null if it lists something else. */
  private @Nullable String documents(String host, @Nullable String collection) {
    if (collection == null) {
      return host;
    }
    if (host.equals(Select.GROUP)) {
      return collection;
    }
    Member member = types.members(collection).get(host);
    CollectionVersion related = member == null ? null : member.related();
    return related == null ? null : related.name();
  }

  private static @Nullable List<Order> elementOrder(String host, @Nullable InputValue order) {
    return order == null
        ? null
        : List.of(new Order(List.of(host), OrderParser.isDescending(order)));
  }

  /** Parses a similarity, which must have exactly one vector. */
  Similarity similarity(String responseName, Arguments arguments) {
    var named = new ArrayList<Similarity>();
    for (Map.Entry<String, InputValue> argument : arguments.values().entrySet()) {
      InputValue vector = present(argument.getValue().members().get("vector"));
      if (vector != null) {
        named.add(new Similarity(responseName, argument.getKey(), numbers(vector)));
      }
    }
    if (named.isEmpty()) {
      throw nothingNamed();
    }
    if (named.size() > 1) {
      throw RequestErrors.of(
          "_similarity compares one field: select it once for each field, with aliases",
          "Name",
          responseName);
    }
    return named.getFirst();
  }

  private static List<Double> numbers(InputValue vector) {
    var numbers = new ArrayList<Double>();
    for (InputValue item : vector.items()) {
      numbers.add(
          switch (item.value()) {
            case Value.Int(long whole) -> (double) whole;
            case Value.Float32(float single) -> (double) single;
            case Value.Float64(double number) -> number;
            default -> 0.0;
          });
    }
    return numbers;
  }
}
