package io.defradb.objects;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates conditions for {@link Query#where}. A null property equals null, and fails every other
 * comparison.
 */
@PublicApi
public final class Filters {
  private Filters() {}

  /**
   * Requires an equal value. Decimals are compared as numbers, and times with a zone as instants.
   */
  public static <T, V extends @Nullable Object> Filter<T> eq(
      Property<T, V> property, @Nullable V value) {
    return compare(property, Filter.Operator.IN, Collections.singletonList(value));
  }

  /** Requires another value, or null. */
  public static <T, V extends @Nullable Object> Filter<T> ne(
      Property<T, V> property, @Nullable V value) {
    return not(eq(property, value));
  }

  /** Requires one of the values. */
  public static <T, V extends @Nullable Object> Filter<T> in(
      Property<T, V> property, Collection<? extends V> values) {
    return compare(property, Filter.Operator.IN, values);
  }

  /** Requires a greater value. */
  public static <T, V extends @Nullable Object> Filter<T> gt(Property<T, V> property, V value) {
    return compare(property, Filter.Operator.GT, operand(value));
  }

  /** Requires a greater or equal value. */
  public static <T, V extends @Nullable Object> Filter<T> ge(Property<T, V> property, V value) {
    return compare(property, Filter.Operator.GE, operand(value));
  }

  /** Requires a smaller value. */
  public static <T, V extends @Nullable Object> Filter<T> lt(Property<T, V> property, V value) {
    return compare(property, Filter.Operator.LT, operand(value));
  }

  /** Requires a smaller or equal value. */
  public static <T, V extends @Nullable Object> Filter<T> le(Property<T, V> property, V value) {
    return compare(property, Filter.Operator.LE, operand(value));
  }

  /** Requires a list or set with an element. */
  public static <T, E> Filter<T> contains(
      Property<T, ? extends @Nullable Collection<E>> property, E element) {
    return compare(property, Filter.Operator.CONTAINS, operand(element));
  }

  /** Requires a string with a prefix, which has no wildcards. */
  public static <T> Filter<T> startsWith(Property<T, @Nullable String> property, String prefix) {
    return compare(property, Filter.Operator.STARTS_WITH, operand(prefix));
  }

  /** Requires a string with a substring, which has no wildcards. */
  public static <T> Filter<T> containsText(Property<T, @Nullable String> property, String text) {
    return compare(property, Filter.Operator.CONTAINS_TEXT, operand(text));
  }

  /** Requires a linked object that meets a condition. */
  public static <T, R> Filter<T> linksTo(
      Property<T, @Nullable ToOne<R>> relation, Filter<R> filter) {
    return new Filter.Matching<>(new Filter.Related<>(relation, filter));
  }

  /** Requires at least one related object that meets a condition. */
  public static <T, R> Filter<T> hasAny(Property<T, ToMany<R>> relation, Filter<R> filter) {
    return new Filter.Matching<>(new Filter.Related<>(relation, filter));
  }

  /** Tests objects in Java, after the database has applied the other conditions. */
  public static <T> Filter<T> matching(Predicate<? super T> predicate) {
    return new Filter.Matching<>(predicate);
  }

  /** Requires that a condition does not hold. */
  public static <T> Filter<T> not(Filter<T> filter) {
    return new Filter.Not<>(filter);
  }

  private static List<Object> operand(@Nullable Object value) {
    if (value == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "this condition cannot compare with null; use eq, ne, in or matching");
    }
    return List.of(value);
  }

  private static <T> Filter<T> compare(
      Property<T, ?> property, Filter.Operator operator, Collection<?> operands) {
    return new Filter.Comparison<>(
        property, operator, Collections.unmodifiableList(new ArrayList<>(operands)));
  }
}
