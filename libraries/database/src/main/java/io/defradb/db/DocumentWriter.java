package io.defradb.db;

import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.Set;

/**
 * Creates, updates and deletes documents in a transaction. Blocks, document state, heads, index and
 * log entries are all written inside the transaction. A relation field can be named by the relation
 * ({@code author}) or its key ({@code author_id}).
 */
public interface DocumentWriter {

  /** Selects which deltas of a new document are encrypted. */
  record EncryptionChoice(boolean isWholeDocument, Set<String> fields) {
    public static final EncryptionChoice NONE = new EncryptionChoice(false, Set.of());
  }

  /**
   * Creates a document from the given values and the collection's defaults.
   *
   * @throws io.defradb.error.DefraException DOCUMENT_EXISTS, INVALID_VALUE, UNIQUE_VIOLATION,
   *     FIELD_NOT_FOUND; FORBIDDEN if the document does not exist and only another identity may
   *     create it
   */
  DocId create(CollectionVersion collection, Map<String, Value> given, EncryptionChoice encryption);

  /**
   * Creates a document whose DocID is derived from some of its fields: the first commit holds only
   * those, a second one the other fields.
   *
   * @param docId derived from the first commit's content
   * @param key the first commit's content; null values do not affect the DocID
   * @param rest the other fields, may be empty
   * @throws io.defradb.error.DefraException as {@link #create}
   */
  void createByKey(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> key,
      Map<String, Value> rest,
      EncryptionChoice encryption);

  /**
   * Writes one block for every named field, even if its value is unchanged, then a composite. The
   * value of a counter field is added to the counter.
   *
   * @throws io.defradb.error.DefraException DOCUMENT_NOT_FOUND, INVALID_VALUE, UNIQUE_VIOLATION,
   *     NEGATIVE_COUNTER
   */
  void update(CollectionVersion collection, DocId docId, Map<String, Value> changes);

  /**
   * Deletes a document permanently.
   *
   * @throws io.defradb.error.DefraException DOCUMENT_NOT_FOUND, DOCUMENT_DELETED
   */
  void delete(CollectionVersion collection, DocId docId);
}
