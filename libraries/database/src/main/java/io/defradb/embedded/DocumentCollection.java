package io.defradb.embedded;

import io.defradb.api.PublicApi;
import io.defradb.db.json.JsonDocuments;
import io.defradb.document.JsonText;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates, reads, updates and deletes single documents of one collection.
 *
 * <p>A document is a map from field names to values, or a JSON object. Strings, booleans, numbers,
 * lists, maps and nulls have their own types. A {@code DateTime} is a string such as {@code
 * 2026-01-31T12:00:00Z}, a {@code Blob} is a string of hexadecimal digits, and a relation is the
 * DocID of the other document. {@link java.time.Instant}, {@link java.time.OffsetDateTime}, {@link
 * java.time.ZonedDateTime}, {@code byte[]} and other arrays are accepted, too. A value that its
 * field cannot hold exactly is rejected.
 *
 * <p>All methods throw a {@link DefraException} if the collection does not exist.
 */
@PublicApi
public final class DocumentCollection {
  private final DatabaseSession session;
  private final String name;

  DocumentCollection(DatabaseSession session, String name) {
    this.session = session;
    this.name = name;
  }

  /**
   * Creates a document.
   *
   * @return its DocID, which is derived from the declared key, or from all values if there is none
   * @throws DefraException if a value does not fit its field, or if an equal document exists
   */
  public String create(Map<String, ? extends @Nullable Object> document) {
    return createFrom(JavaValues.input(document, "Field"));
  }

  /** Creates a document from a JSON object, see {@link #create(Map)}. */
  public String createJson(String document) {
    return createFrom(JsonText.parse(document));
  }

  private String createFrom(@Nullable Object input) {
    return run(false, documents -> documents.create(input).text());
  }

  /**
   * Returns the fields of a document that are set, and its {@code _docID}. Fields of type {@code
   * Int} are {@link Long}, floats are {@link Double}. Inside a {@code JSON} field, integers are
   * {@code Long}.
   *
   * @return empty if the document does not exist or was deleted
   * @throws DefraException if {@code docId} is not a DocID
   */
  public Optional<Map<String, @Nullable Object>> get(String docId) {
    return run(
        true,
        documents ->
            documents
                .get(docId, false)
                .map(json -> JavaValues.document(json.toBytes(), documents.collection())));
  }

  /**
   * Returns the document that has these values of the fields declared with {@code @key}, see {@link
   * #get}.
   */
  public Optional<Map<String, @Nullable Object>> getByKey(Map<String, ?> key) {
    Object input = JavaValues.input(key, "Field");
    return run(
        true,
        documents ->
            documents
                .getByKey(input)
                .map(json -> JavaValues.document(json.toBytes(), documents.collection())));
  }

  /**
   * Creates a document, or changes the given fields of the one that has its key. Counters are
   * totals, and only the values that differ are written.
   *
   * @return its DocID
   * @throws DefraException if the type has no {@code @key}, or if a value does not fit its field
   */
  public String upsert(Map<String, ? extends @Nullable Object> document) {
    Object input = JavaValues.input(document, "Field");
    return run(false, documents -> documents.upsert(input).text());
  }

  /** Returns a document as a JSON object, see {@link #get}. */
  public Optional<String> getJson(String docId) {
    return run(
        true,
        documents -> documents.get(docId, false).map(json -> Bytes.wrap(json.toBytes()).toUtf8()));
  }

  /**
   * Changes the given fields of a document and keeps the others. A null removes a value. The value
   * of a counter field is added to the counter.
   *
   * <p>The result of {@link #get} can be changed and given here. Because it contains the {@code
   * _docID}, its counters are totals, and only the values that differ are written.
   *
   * @throws DefraException if the document does not exist or was deleted, or if a value does not
   *     fit its field
   */
  public void update(String docId, Map<String, ? extends @Nullable Object> changes) {
    updateFrom(docId, JavaValues.input(changes, "Field"));
  }

  /** Changes the fields of a JSON object, see {@link #update(String, Map)}. */
  public void updateJson(String docId, String changes) {
    updateFrom(docId, JsonText.parse(changes));
  }

  private void updateFrom(String docId, @Nullable Object input) {
    run(
        false,
        documents -> {
          documents.update(docId, input);
          return docId;
        });
  }

  /**
   * Deletes a document permanently.
   *
   * @throws DefraException if it does not exist or was deleted before
   */
  public void delete(String docId) {
    run(
        false,
        documents -> {
          documents.delete(docId);
          return docId;
        });
  }

  <T> T run(boolean isReadOnly, Function<JsonDocuments, T> work) {
    return session.run(
        isReadOnly,
        transaction ->
            work.apply(
                new JsonDocuments(
                    transaction,
                    session.services().principal(),
                    transaction.catalog().requireByName(name))));
  }
}
