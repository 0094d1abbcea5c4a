package io.defradb.objects.collection;

import io.defradb.objects.Filter;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.spi.DocumentStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A filter in the two forms in which it can run.
 *
 * @param graphql {@code null} if the database cannot evaluate it with the same result
 * @param fields the properties that it compares
 * @param isUnresolved whether it tests a relation, and must be compiled again with a store
 */
record Condition<T>(
    Filter<T> filter,
    Predicate<Loaded<T>> java,
    @Nullable Map<String, ?> graphql,
    List<MappedField> fields,
    boolean isUnresolved) {
  /**
   * Compiles a filter to conditions that must all hold, so that the database can evaluate some of
   * them.
   */
  static <T> List<Condition<T>> allOf(ObjectLoader<T> loader, Filter<T> filter) {
    if (filter instanceof Filter.And<T> and) {
      List<Condition<T>> all = new ArrayList<>(allOf(loader, and.left()));
      all.addAll(allOf(loader, and.right()));
      return all;
    }
    return List.of(of(loader, filter, null));
  }

  /** Returns the condition for the related objects that a store has now. */
  Condition<T> resolve(ObjectLoader<T> loader, DocumentStore store) {
    return isUnresolved ? of(loader, filter, store) : this;
  }

  Condition<T> inJava() {
    return new Condition<>(filter, java, null, fields, isUnresolved);
  }

  private static <T> Condition<T> of(
      ObjectLoader<T> loader, Filter<T> filter, @Nullable DocumentStore store) {
    return switch (filter) {
      case Filter.And<T>(var left, var right) ->
          of(loader, left, store).join(filter, "_and", Predicate::and, of(loader, right, store));
      case Filter.Or<T>(var left, var right) ->
          of(loader, left, store).join(filter, "_or", Predicate::or, of(loader, right, store));
      case Filter.Not<T>(var negated) -> {
        Condition<T> inner = of(loader, negated, store);
        yield new Condition<>(
            filter,
            inner.java.negate(),
            inner.graphql == null ? null : Map.of("_not", inner.graphql),
            inner.fields,
            inner.isUnresolved);
      }
      case Filter.Comparison<T> comparison ->
          new RelationCondition<>(loader, filter, store)
              .compile()
              .orElseGet(() -> ofField(loader, comparison));
      case Filter.Matching<T>(var predicate) ->
          new RelationCondition<>(loader, filter, store)
              .compile()
              .orElseGet(() ->
                  new Condition<>(
                      filter, it -> predicate.test(it.object()), null, List.of(), false));
    };
  }

  private static <T> Condition<T> ofField(ObjectLoader<T> loader, Filter.Comparison<T> comparison) {
    MappedField field = loader.mapping.field(comparison.property());
    var test = new FieldComparison(field, comparison.operator(), comparison.operands());
    return new Condition<>(
        comparison,
        it -> test.test(JavaComparison.unwrap(comparison.property().get(it.object()))),
        test.toGraphql(),
        List.of(field),
        false);
  }

  private Condition<T> join(
      Filter<T> both,
      String operator,
      BinaryOperator<Predicate<Loaded<T>>> combination,
      Condition<T> other) {
    return new Condition<>(
        both,
        combination.apply(java, other.java),
        graphql == null || other.graphql == null
            ? null
            : Map.of(operator, List.of(graphql, other.graphql)),
        Stream.concat(fields.stream(), other.fields.stream()).toList(),
        isUnresolved || other.isUnresolved);
  }
}
