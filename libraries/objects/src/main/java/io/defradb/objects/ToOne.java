package io.defradb.objects;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.defradb.api.PublicApi;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A link to an object of another collection, which is loaded on request. A property without a link
 * is null. Links are equal if they name the same ID. Immutable.
 */
@PublicApi
public final class ToOne<T> {
  private final @Nullable Object id;
  private final String docId;
  private final Supplier<Optional<T>> loader;

  /** Creates a stored link. Applications use {@link #withId}. */
  public ToOne(@Nullable Object id, String docId, Supplier<Optional<T>> loader) {
    this.id = id;
    this.docId = docId;
    this.loader = loader;
  }

  /** Returns a link to the object with an ID, which must exist when the link is saved. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static <T> ToOne<T> withId(Object id) {
    return new ToOne<>(
        Objects.requireNonNull(id, "the ID is null; use null for no link"),
        "",
        () -> {
          throw new IllegalStateException(
              "the link is not stored; use the object that save returns");
        });
  }

  /**
   * Returns the ID of the linked object; null if this database lacked it when the link was read.
   */
  public @Nullable Object id() {
    return id;
  }

  /** An application's mapper writes the DocID for a missing object, so that the link survives. */
  @JsonValue
  Object toJson() {
    return id == null ? docId : id;
  }

  /** Returns the DocID of the linked object; empty in a link from {@link #withId}. */
  public String docId() {
    return docId;
  }

  /**
   * Reads the linked object, unless {@link Query#include} has loaded it. It is empty if the object
   * is deleted, hidden, or not synced to this database.
   */
  public Optional<T> get() {
    return loader.get();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ToOne<?> link && parts().equals(link.parts());
  }

  @Override
  public int hashCode() {
    return parts().hashCode();
  }

  /** Returns the ID as texts, because 1 and 1L name the same object. */
  private List<String> parts() {
    return id instanceof List<?> composite
        ? composite.stream().map(String::valueOf).toList()
        : List.of(id == null ? docId : id.toString());
  }

  @Override
  public String toString() {
    return "ToOne" + parts();
  }
}
