package io.defradb.objects;

import io.defradb.api.PublicApi;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one class. As a {@link Query}, it selects all of them. Every failure throws a
 * {@link io.defradb.error.DefraException}. A composite ID is given as a list, in the order of the
 * properties. Thread-safe.
 */
@PublicApi
public interface TypedCollection<T> extends Query<T> {
  /** Returns the name of the collection. */
  String name();

  /** Returns the type that the class describes, for {@code defradb client schema add}. */
  String sdl();

  /**
   * Returns the property with a field name, or with a path such as {@code place.city}, for filters
   * and orders. Throws {@code INVALID_ARGUMENT} if the class does not store it.
   */
  <V extends @Nullable Object> Property<T, V> property(String path);

  /**
   * Stores an object. If its ID exists, the fields that differ are written. A counter that differs
   * is rejected, because the object may have been read before another increment.
   *
   * @return the object with its ID; a copy if it is immutable and the ID was generated
   */
  T save(T object);

  /**
   * Stores an object, unless the stored object differs from the one that was read.
   *
   * @param read the object before the change, as another instance than {@code changed}
   * @throws StaleObjectException if the object was changed or deleted meanwhile
   */
  T saveIfUnchanged(T read, T changed);

  /** Stores all objects like {@link #save}, or none. */
  List<T> saveAll(Collection<? extends T> objects);

  /** Returns the object with an ID. */
  Optional<T> get(Object id);

  /**
   * Reads an object, applies a function and writes the changed fields, in one transaction. The
   * function can run more than once. Throws {@code DOCUMENT_NOT_FOUND} for an unknown ID.
   *
   * @return the result of the function
   */
  T update(Object id, UnaryOperator<T> change);

  /** Adds an amount to a {@link Counter}. Throws {@code DOCUMENT_NOT_FOUND} for an unknown ID. */
  void increment(Object id, Property<T, ? extends @Nullable Number> counter, Number amount);

  /**
   * Adds an amount to a {@link Counter} of the object with the ID of {@code initial}. If there is
   * none, it first stores {@code initial}, whose counters must be 0. Every amount counts, however
   * many devices create the object.
   */
  void incrementOrCreate(T initial, Property<T, ? extends @Nullable Number> counter, Number amount);

  /** Deletes the object with an ID, and returns whether it existed. */
  boolean delete(Object id);

  /**
   * Calls a listener, on a thread of its own, for each conflict that is merged from now on. An
   * embedded database begins with the conflicts of its own writes that no listener has seen.
   * Failures are logged and retried.
   */
  default Watch onConflict(Consumer<? super Conflict<T>> listener) {
    return onConflict(listener, logged -> {});
  }

  /**
   * Reports conflicts like {@link #onConflict(Consumer)}, and passes failures to a second listener.
   */
  Watch onConflict(
      Consumer<? super Conflict<T>> listener, Consumer<? super RuntimeException> onFailure);

  /**
   * Resolves conflicts in nested objects, maps, sets and lists by a further commit, so that changes
   * of different properties and elements all stay. Other conflicts stay in the status of the sync.
   */
  Watch mergeConflicts();

  /** Resolves conflicts like {@link #mergeConflicts()}, and passes the others to a listener. */
  Watch mergeConflicts(Consumer<? super Conflict<T>> onUnresolved);
}
