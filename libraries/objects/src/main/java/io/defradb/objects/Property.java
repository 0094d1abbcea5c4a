package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * A property of a stored class, written as a reference to its accessor: {@code Inspection::status}.
 */
@FunctionalInterface
@PublicApi
public interface Property<T, V extends @Nullable Object> extends Serializable {
  /** Returns the value that an object has. */
  @Nullable V get(T object);

  /** Returns the property with a field name, for a class without an accessor. */
  static <T, V extends @Nullable Object> Property<T, V> named(String field, Property<T, V> getter) {
    return new Named<>(field, getter);
  }

  /** The result of {@link #named}. */
  record Named<T, V extends @Nullable Object>(String field, Property<T, V> getter)
      implements Property<T, V> {
    @Override
    public @Nullable V get(T object) {
      return getter.get(object);
    }
  }

  /** Returns a property of a nested object. Its value is null if that object is null. */
  static <T, N, V extends @Nullable Object> Property<T, @Nullable V> nested(
      Property<T, N> outer, Property<N, V> inner) {
    return new Nested<>(outer, inner);
  }

  /** The result of {@link #nested}. */
  record Nested<T, N, V extends @Nullable Object>(Property<T, N> outer, Property<N, V> inner)
      implements Property<T, @Nullable V> {
    @Override
    public @Nullable V get(T object) {
      N nested = outer.get(object);
      return nested == null ? null : inner.get(nested);
    }
  }
}
