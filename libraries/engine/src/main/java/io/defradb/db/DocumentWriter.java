package io.defradb.db;

import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Creates, updates and deletes documents in a transaction. Blocks, document state, heads, index and
 * log entries are all written inside the transaction. A relation field can be named by the relation
 * ({@code author}) or its key ({@code author_id}).
 */
public interface DocumentWriter {

  /** Selects which deltas of a new document are encrypted. */
  record EncryptionChoice(boolean isWholeDocument, Set<String> fields) {
    public static final EncryptionChoice NONE = new EncryptionChoice(false, Set.of());

    /** Returns whether nothing is encrypted. */
    public boolean isNone() {
      return !isWholeDocument && fields.isEmpty();
    }
  }

  /**
   * Creates a document from the given values and the collection's defaults and generated values.
   * Its DocID is derived from the declared key, or from all values if there is none. The given
   * values of counters are increments, which count on every node that creates the document.
   *
   * @throws io.defradb.error.DefraException DOCUMENT_EXISTS, INVALID_VALUE, UNIQUE_VIOLATION,
   *     FIELD_NOT_FOUND; FORBIDDEN if the document does not exist and only another identity may
   *     create it
   */
  DocId create(CollectionVersion collection, Map<String, Value> given, EncryptionChoice encryption);

  /** Creates a document with exactly these values and the defaults, under a DocID of the caller. */
  void createWithId(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> values,
      EncryptionChoice encryption);

  /**
   * A business key for which this transaction found no active document, with its next generation
   * and DocID.
   */
  record FreeKey(Map<String, Value> values, long generation, DocId docId) {}

  /**
   * Creates the document of a business key. Relations to the key's deleted document move to it.
   *
   * @param values the other fields by their stored names, without counters
   * @param increments amounts to add to counters; they count even if another node adds the same
   * @throws io.defradb.error.DefraException KEY_DELETED, and the errors of {@link #create}
   */
  void createByKey(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> values,
      Map<String, Value> increments,
      EncryptionChoice encryption);

  /**
   * Creates a document like {@link #create}, or updates the one that has its declared key.
   *
   * @param changes returns the update for the existing document; if it is empty, nothing is written
   * @throws io.defradb.error.DefraException INVALID_ARGUMENT if the collection declares no key
   */
  DocId upsert(
      CollectionVersion collection,
      Map<String, Value> given,
      EncryptionChoice encryption,
      Function<StoredDocument, Map<String, Value>> changes);

  /**
   * Writes one block for every named field, even if its value is unchanged, then a composite. The
   * value of a counter field is added to the counter.
   *
   * @throws io.defradb.error.DefraException DOCUMENT_NOT_FOUND, INVALID_VALUE, UNIQUE_VIOLATION,
   *     NEGATIVE_COUNTER
   */
  void update(CollectionVersion collection, DocId docId, Map<String, Value> changes);

  /**
   * Updates a document for a caller that has asked for encryption.
   *
   * @throws io.defradb.error.DefraException INVALID_ARGUMENT if the document lacks that encryption
   */
  default void update(
      CollectionVersion collection,
      DocId docId,
      Map<String, Value> changes,
      EncryptionChoice encryption) {
    throw new DefraException(ErrorCode.UNSUPPORTED, "this writer cannot check encryption");
  }

  /**
   * Updates the document of a key, and adds increments that count once, however many nodes add them
   * for the same record.
   *
   * @param key of an existing document, with its generation
   * @param changes of other fields; may be empty
   * @param isApplied see {@link BlockMerger#isApplied}
   * @return whether anything was written
   * @throws io.defradb.error.DefraException UNSUPPORTED if nodes cannot write equal commits for the
   *     document, and the errors of {@link #update}
   */
  default boolean updateOnce(
      CollectionVersion collection,
      FreeKey key,
      Map<String, Value> changes,
      Map<String, Value> increments,
      String recordId,
      Predicate<Cid> isApplied) {
    throw new DefraException(ErrorCode.UNSUPPORTED, "this writer cannot share increments");
  }

  /**
   * Deletes a document permanently.
   *
   * @throws io.defradb.error.DefraException DOCUMENT_NOT_FOUND, DOCUMENT_DELETED
   */
  void delete(CollectionVersion collection, DocId docId);

  /**
   * Makes the counters of new documents totals that another node may import, too. Equal ones of a
   * key then count once. Returns this writer.
   */
  default DocumentWriter forImports() {
    return this;
  }

  /**
   * Does what {@link #forImports} does, and makes this writer accept links to any document, because
   * it copies stored links. Returns it.
   */
  default DocumentWriter forCopies() {
    return this;
  }

  /** Makes this writer accept links to documents that were deleted meanwhile. Returns it. */
  default DocumentWriter forOfflineWrites() {
    return this;
  }

  /** Throws DOCUMENT_EVICTED if a change would miss a document that only other nodes have now. */
  default void requireNotEvicted(CollectionVersion collection, DocId docId) {}
}
