package io.defradb.objects;

import com.fasterxml.jackson.annotation.JsonValue;
import io.defradb.api.PublicApi;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects whose {@link ToOne} links to this object. It stores nothing: to add an object, save
 * it with that link. All instances are therefore equal. Immutable.
 */
@PublicApi
public final class ToMany<T> {
  private final Supplier<Query<T>> query;
  private final @Nullable List<T> loaded;
  private final @Nullable Object owner;

  /** Creates a relation that belongs to no stored object. Applications use {@link #empty}. */
  public ToMany(Supplier<Query<T>> query, @Nullable List<T> loaded) {
    this(query, loaded, null);
  }

  /**
   * Creates the relation of a stored object. {@code owner} identifies the object and its property.
   */
  public ToMany(Supplier<Query<T>> query, @Nullable List<T> loaded, @Nullable Object owner) {
    this.owner = owner;
    this.query = query;
    this.loaded = loaded;
  }

  /** Returns the value for an object that is not stored yet. */
  public static <T> ToMany<T> empty() {
    return new ToMany<>(
        () -> {
          throw new IllegalStateException(
              "the object is not stored; use the object that save returns");
        },
        List.of());
  }

  /** Reads the objects, unless {@link Query#include} has loaded them. */
  public List<T> list() {
    return loaded == null ? query().list() : loaded;
  }

  /** Returns the objects as a query, which can be filtered, sorted and watched. */
  public Query<T> query() {
    return query.get();
  }

  /** Returns whether the relation was created for this owner. Applications do not need it. */
  public boolean belongsTo(Object owner) {
    return owner.equals(this.owner);
  }

  /** An application's mapper writes the included objects, or null. */
  @JsonValue
  @Nullable List<T> loaded() {
    return loaded;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ToMany;
  }

  @Override
  public int hashCode() {
    return 0;
  }

  @Override
  public String toString() {
    return loaded == null ? "ToMany" : loaded.toString();
  }
}
