package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A condition on objects, created by {@link Filters}. */
@PublicApi
public sealed interface Filter<T> {
  /** Requires both conditions. */
  default Filter<T> and(Filter<T> other) {
    return new And<>(this, other);
  }

  /** Requires at least one of the conditions. */
  default Filter<T> or(Filter<T> other) {
    return new Or<>(this, other);
  }

  /** The ways to compare a property with operands. */
  enum Operator {
    IN,
    GT,
    GE,
    LT,
    LE,
    CONTAINS,
    STARTS_WITH,
    CONTAINS_TEXT
  }

  /** Compares a property with operands. Only {@code IN} can have several, none or null. */
  record Comparison<T>(Property<T, ?> property, Operator operator, List<@Nullable Object> operands)
      implements Filter<T> {}

  /** Tests whole objects in Java. */
  record Matching<T>(Predicate<? super T> predicate) implements Filter<T> {}

  /**
   * The predicate of a {@link Matching} that tests related objects. Only a query can evaluate it.
   */
  record Related<T, R>(Property<T, ?> relation, Filter<R> filter) implements Predicate<T> {
    @Override
    public boolean test(T object) {
      throw new UnsupportedOperationException("pass a filter on a relation to Query.where");
    }
  }

  /** Requires both conditions. */
  record And<T>(Filter<T> left, Filter<T> right) implements Filter<T> {}

  /** Requires at least one of the conditions. */
  record Or<T>(Filter<T> left, Filter<T> right) implements Filter<T> {}

  /** Requires that a condition does not hold. */
  record Not<T>(Filter<T> filter) implements Filter<T> {}
}
