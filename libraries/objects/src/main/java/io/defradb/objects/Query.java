package io.defradb.objects;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An immutable selection of objects. Every failure throws a {@link
 * io.defradb.error.DefraException}.
 */
@PublicApi
public interface Query<T> {
  /** Adds a condition, see {@link Filters}. */
  Query<T> where(Filter<T> filter);

  /** Adds a sort key in the property's natural order, with nulls first. */
  Query<T> orderBy(Property<T, ?> property);

  /** Adds a sort key in the reverse order. */
  Query<T> orderByDescending(Property<T, ?> property);

  /** Skips the first results. */
  Query<T> offset(int count);

  /** Limits the number of results. */
  Query<T> limit(int count);

  /**
   * Loads a {@link ToOne} or {@link ToMany} together with the results. A watch then also delivers
   * them when a related object has changed.
   */
  Query<T> include(Property<T, ?> relation);

  /**
   * Omits the documents that are {@link #unreadable}, instead of failing. They are logged, and a
   * watch passes them to its second listener.
   */
  Query<T> skipUnreadable();

  /** Returns the results. Throws {@code INVALID_VALUE} if one is {@link #unreadable}. */
  List<T> list();

  /**
   * Returns an error with the DocID for each selected document that does not fit the class, such as
   * one with an enum constant of a later version. It ignores limit and offset.
   */
  default List<DefraException> unreadable() {
    return List.of();
  }

  /** Returns the first result. */
  Optional<T> first();

  /** Returns the number of results. */
  long count();

  /** Returns the least value of a property among the results. Nulls are ignored. */
  <V> Optional<V> min(Property<T, V> property);

  /** Returns the greatest value of a property among the results. Nulls are ignored. */
  <V> Optional<V> max(Property<T, V> property);

  /** Deletes the results in one transaction, and returns their number. */
  long deleteAll();

  /**
   * Calls a listener, on a thread of its own, with the current results and whenever local or remote
   * changes have altered them. A slow listener skips results in between. Later failures are logged
   * and retried.
   */
  default Watch watch(Consumer<? super List<T>> listener) {
    return watch(listener, logged -> {});
  }

  /**
   * Watches like {@link #watch(Consumer)}, and passes failures to a second listener. After a
   * failure, the next results are delivered even if they are unchanged.
   */
  Watch watch(Consumer<? super List<T>> listener, Consumer<? super RuntimeException> onFailure);

  /**
   * Returns the selection for a sync. Throws {@code UNSUPPORTED} if it has a limit or an offset, or
   * a condition that only Java can evaluate.
   */
  Selection selection();

  /**
   * The documents that a query selects.
   *
   * @param filter a GraphQL filter as JSON
   */
  record Selection(String collection, String filter) {}
}
