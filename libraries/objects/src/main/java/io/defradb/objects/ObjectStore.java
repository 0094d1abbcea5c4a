package io.defradb.objects;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.api.PublicApi;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A database that stores objects: an embedded database, the client of a node, or a transaction of
 * either.
 */
@PublicApi
public interface ObjectStore {
  /**
   * Returns the collection of a record or bean class. It creates the type, or adds the fields and
   * indexes that the type lacks. The call can be repeated.
   *
   * @throws io.defradb.error.DefraException if the class cannot be mapped, or if a field exists
   *     with another kind
   */
  <T> TypedCollection<T> collection(Class<T> type);

  /**
   * Returns a collection like {@link #collection(Class)}, with the modules and names of the
   * application's mapper.
   */
  <T> TypedCollection<T> collection(Class<T> type, ObjectMapper mapper);

  /**
   * Runs work in one transaction, and commits it unless the work throws. Every request of the
   * calling thread to this database takes part, also through collections that were opened before.
   * Other threads take part only through the work's argument. A nested call joins the transaction;
   * if it throws after a write, nothing is committed. After a conflict with another writer the work
   * runs again, so it should have no other effects.
   */
  <R extends @Nullable Object> R inTransaction(Function<ObjectStore, R> work);
}
