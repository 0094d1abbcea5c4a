package io.defradb.objects.collection;

import io.defradb.objects.Filter;
import io.defradb.objects.mapping.ClassMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A filter in the two forms in which it can run.
 *
 * @param graphql {@code null} if the database cannot evaluate it with the same result
 */
record Condition<T>(Predicate<T> java, @Nullable Map<String, ?> graphql) {
  /**
   * Compiles a filter to conditions that must all hold, so that the database can evaluate some of
   * them.
   */
  static <T> List<Condition<T>> allOf(ClassMapping<T> mapping, Filter<T> filter) {
    if (filter instanceof Filter.And<T> and) {
      List<Condition<T>> all = new ArrayList<>(allOf(mapping, and.left()));
      all.addAll(allOf(mapping, and.right()));
      return all;
    }
    return List.of(of(mapping, filter));
  }

  private static <T> Condition<T> of(ClassMapping<T> mapping, Filter<T> filter) {
    if (filter instanceof Filter.And<T> and) {
      return of(mapping, and.left()).join("_and", Predicate::and, of(mapping, and.right()));
    }
    if (filter instanceof Filter.Or<T> or) {
      return of(mapping, or.left()).join("_or", Predicate::or, of(mapping, or.right()));
    }
    if (filter instanceof Filter.Not<T> not) {
      Condition<T> inner = of(mapping, not.filter());
      return new Condition<>(
          inner.java.negate(), inner.graphql == null ? null : Map.of("_not", inner.graphql));
    }
    if (filter instanceof Filter.Comparison<T> comparison) {
      var test =
          new FieldComparison(
              mapping.field(comparison.property()), comparison.operator(), comparison.operands());
      return new Condition<>(
          object -> test.test(JavaComparison.unwrap(comparison.property().get(object))),
          test.toGraphql());
    }
    return new Condition<>(((Filter.Matching<T>) filter).predicate()::test, null);
  }

  private Condition<T> join(
      String operator, BinaryOperator<Predicate<T>> combination, Condition<T> other) {
    return new Condition<>(
        combination.apply(java, other.java),
        graphql == null || other.graphql == null
            ? null
            : Map.of(operator, List.of(graphql, other.graphql)));
  }
}
