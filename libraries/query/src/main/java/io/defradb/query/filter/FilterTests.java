package io.defradb.query.filter;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Filter;
import io.defradb.request.Filter.Condition;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compiles a GraphQL filter into a predicate on a document's own field values, so that the change
 * feed and replication can filter documents without a query plan.
 */
public final class FilterTests {
  private FilterTests() {}

  /**
   * Compiles a filter into a test that never throws, whatever the values are.
   *
   * @param kinds the fields that the filter may name
   * @throws DefraException INVALID_REQUEST when the filter names anything else, such as a relation
   *     or an alias, or has an operand that cannot be compared
   */
  public static Predicate<Function<String, Value>> of(
      Map<String, FieldKind> kinds, Filter filter, ComparisonRules rules) {
    return filter.toPredicate(leaf -> ofLeaf(kinds, leaf, rules));
  }

  private static Predicate<Function<String, Value>> ofLeaf(
      Map<String, FieldKind> kinds, Filter.Leaf leaf, ComparisonRules rules) {
    return switch (leaf) {
      case Filter.OnField field -> onField(kinds.get(field.name()), field, rules);
      case Filter.OnRelation related -> throw notOwn(related.name());
      case Filter.OnAlias alias -> throw notOwn(alias.alias());
    };
  }

  private static Predicate<Function<String, Value>> onField(
      @Nullable FieldKind kind, Filter.OnField field, ComparisonRules rules) {
    if (kind == null) {
      throw notOwn(field.name());
    }
    requireTestable(kind, field.condition(), rules);
    ValueTest test = FieldTests.of(kind, field.condition(), rules);
    return values -> {
      Value below = FieldTests.at(values.apply(field.name()), field.path());
      return below != null && test.matches(below);
    };
  }

  private static DefraException notOwn(String name) {
    return new DefraException(
        ErrorCode.INVALID_REQUEST, "only the document's own fields can be filtered", "Name", name);
  }

  /**
   * Tests a null value once, so that an invalid operand fails at compile time and not at the first
   * value.
   */
  private static void requireTestable(FieldKind kind, Condition condition, ComparisonRules rules) {
    switch (condition) {
      case Condition.Compare _ -> FieldTests.of(kind, condition, rules).matches(Value.NULL);
      case Condition.Elements(_, Condition element) ->
          requireTestable(kind.element() == null ? kind : kind.element(), element, rules);
      case Condition.AtPath(_, Condition inside) -> requireTestable(kind, inside, rules);
      case Condition.All(var parts) -> parts.forEach(part -> requireTestable(kind, part, rules));
      case Condition.Any(var parts) -> parts.forEach(part -> requireTestable(kind, part, rules));
      case Condition.None(Condition part) -> requireTestable(kind, part, rules);
    }
  }
}
