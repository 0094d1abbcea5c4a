package io.defradb.objects.spi;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes documents, each call in a transaction of its own or all in one. Any call can
 * fail with TXN_CONFLICT. JSON has the form that {@link io.defradb.document.JsonText} parses.
 */
public interface DocumentStore {
  Optional<StoredType> describe(String collection);

  void addSchema(String sdl);

  void createIndex(String collection, String field, boolean isUnique);

  /** Runs a GraphQL query and returns its data. Throws its errors. */
  Map<?, ?> query(String request, Map<String, ?> variables);

  /** Returns the requested fields of the document with a key. */
  Optional<Row> find(String collection, Map<String, Value> key, Map<String, FieldKind> fields);

  /**
   * Throws DOCUMENT_EVICTED if the store knows that it lacks a key only because of retention. Call
   * it in a transaction that has not found the key.
   */
  default void requireNotEvicted(String collection, Map<String, Value> key) {}

  /** Returns the result of {@link #find} for each key. */
  default List<Optional<Row>> findAll(
      String collection, List<Map<String, Value>> keys, Map<String, FieldKind> fields) {
    return keys.stream().map(key -> find(collection, key, fields)).toList();
  }

  /**
   * Stores all documents or none. With {@code isUpsert}, a document whose key exists is updated.
   * Transactions that save after {@link TransactionScope#noteQuery} conflict with each other.
   */
  void save(String collection, List<Map<String, Value>> documents, boolean isUpsert);

  /** Changes fields. The value of a counter is an increment. */
  void update(String collection, String docId, Map<String, Value> changes);

  void delete(String collection, String docId);

  /**
   * Runs work once in a new transaction, or in the current transaction. Meanwhile, all calls of
   * this thread to the database join that transaction.
   */
  <R extends @Nullable Object> R transact(Function<DocumentStore, R> work);

  /** Returns the transaction in which this thread's calls to the store run. */
  default Optional<TransactionScope> scope() {
    return joined();
  }

  /**
   * Returns the transaction that this thread's calls join; empty if there is none, or if this store
   * is a transaction itself.
   */
  default Optional<TransactionScope> joined() {
    return Optional.empty();
  }

  /**
   * Opens the change feed of a collection at its end. Commas separate several names.
   *
   * @param isOfConflicts whether to read folded remote changes with {@code after} and {@code
   *     conflicts}, instead of all entries without values
   * @throws IllegalStateException in a transaction, or if the database is closed
   */
  ChangeReader changes(String collection, boolean isOfConflicts);

  /** Opens the conflicts of a collection like {@link #changes}, for a reader that resolves them. */
  default ChangeReader conflictsToMerge(String collection) {
    return changes(collection, true);
  }

  /** Returns whether a reader from {@link #conflictsToMerge} is open. */
  default boolean isMerging(String collection) {
    return false;
  }
}
