package io.defradb.query.plan;

import io.defradb.db.ValueRange;
import io.defradb.document.Value;
import io.defradb.query.filter.ComparisonRules;
import io.defradb.query.filter.FieldTests;
import io.defradb.query.filter.ValueTest;
import io.defradb.request.Filter;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A compiled filter predicate in a query plan: a tree of AND, OR and NOT over tests of a row's
 * values and related documents. Parts are tested in the order written. Immutable.
 */
public sealed interface RowCondition {
  /** Holds for every row. */
  RowCondition ANYTHING = new All(List.of());

  /** Compiles a filter, given the conditions of its leaves. */
  static RowCondition of(Filter filter, Function<Filter.Leaf, RowCondition> leaves) {
    return filter.fold(
        new Filter.Fold<RowCondition>() {
          @Override
          public RowCondition and(List<RowCondition> parts) {
            return new All(parts);
          }

          @Override
          public RowCondition or(List<RowCondition> parts) {
            return new Any(parts);
          }

          @Override
          public RowCondition not(RowCondition part) {
            return new Not(requiringRelated(part));
          }

          @Override
          public RowCondition leaf(Filter.Leaf leaf) {
            return leaves.apply(leaf);
          }
        });
  }

  /**
   * Changes a condition on a relation that tests nothing, so that a missing related document fails
   * it: its negation selects the documents without a related one.
   */
  private static RowCondition requiringRelated(RowCondition condition) {
    if (condition instanceof HasRelated related && related.condition().equals(ANYTHING)) {
      return new HasRelated(related.relation(), ANYTHING, related.matching(), false);
    }
    return condition instanceof HasSelectedRelated related && related.condition().equals(ANYTHING)
        ? new HasSelectedRelated(related.rows(), ANYTHING, false)
        : condition;
  }

  /**
   * Returns whether the condition holds for a document whose fields and relations are all unset.
   */
  static boolean holdsForNothing(RowCondition condition) {
    return switch (condition) {
      case All(var parts) -> parts.stream().allMatch(RowCondition::holdsForNothing);
      case Any(var parts) -> parts.stream().anyMatch(RowCondition::holdsForNothing);
      case Not(RowCondition part) -> !holdsForNothing(part);
      case OnValue onValue -> onValue.test().matches(Value.NULL);
      case HasRelated related ->
          !related.relation().isMany() && holdsForNothing(related.condition());
      case HasSelectedRelated selected -> holdsForNothing(selected.condition());
    };
  }

  /** Returns the condition that a field has one of some values. */
  static RowCondition oneOf(Expression.Field field, List<Value> values) {
    var written =
        values.size() == 1
            ? new Filter.Condition.Compare("_eq", values.getFirst())
            : new Filter.Condition.Compare("_in", new Value.Items(values));
    return new OnValue(
        field,
        List.of(),
        FieldTests.of(field.valueKind(), written, ComparisonRules.PLAIN),
        written);
  }

  /** Returns the condition that the first fields of a range's order have some values. */
  static RowCondition startingWith(ValueRange range, List<Value> values) {
    return new All(
        IntStream.range(0, values.size())
            .mapToObj(i ->
                oneOf(
                    Expression.Field.of(range.collection(), range.fields().get(i)),
                    List.of(values.get(i))))
            .toList());
  }

  record All(List<RowCondition> parts) implements RowCondition {
    public All {
      parts = List.copyOf(parts);
    }
  }

  record Any(List<RowCondition> parts) implements RowCondition {
    public Any {
      parts = List.copyOf(parts);
    }
  }

  record Not(RowCondition part) implements RowCondition {}

  /**
   * A test of an expression's value, or of the JSON value at {@code path} inside it.
   *
   * @param written the original condition: rules read it, operators only run {@code test}
   */
  record OnValue(Expression expression, List<String> path, ValueTest test, Filter.Condition written)
      implements RowCondition {
    public OnValue {
      path = List.copyOf(path);
    }
  }

  /**
   * Some related document passes the condition.
   *
   * @param matching the matching documents of the related collection, planned on their own
   * @param isMetByNone whether a row without its single related document passes, too, because the
   *     condition holds for unset fields
   */
  record HasRelated(
      Relation relation, RowCondition condition, PlanNode matching, boolean isMetByNone)
      implements RowCondition {}

  /**
   * Some of the related documents that a sibling selection returns passes the condition.
   *
   * @param rows the documents that the sibling returns
   * @param isMetByNone as in {@link HasRelated}
   */
  record HasSelectedRelated(PlanNode rows, RowCondition condition, boolean isMetByNone)
      implements RowCondition {}
}
