package io.defradb.db.json;

import io.defradb.acp.Principal;
import io.defradb.crdt.Counter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.Generations;
import io.defradb.db.identity.KeyFinder;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.document.ValueNotation;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Creates, reads, updates and deletes single documents of a collection as JSON, in one transaction
 * and with the caller's permissions.
 */
public record JsonDocuments(
    Transaction transaction, Principal principal, CollectionVersion collection) {

  /**
   * Creates a document.
   *
   * @param input the input of a {@link ValueConverter}
   * @throws DefraException INVALID_VALUE, and the errors of {@link
   *     io.defradb.db.DocumentWriter#create}
   */
  public DocId create(@Nullable Object input) {
    Map<String, Value> document = ValueConverter.EXACT.document(input, new JsonFields(collection));
    JsonFields.requireNoDocId(document);
    return transaction.writer(principal).create(collection, document, EncryptionChoice.NONE);
  }

  /** Creates a document, or gives the one with its key these values. Counters are totals. */
  public DocId upsert(@Nullable Object input) {
    return upsert(
        ValueConverter.EXACT.document(input, new JsonFields(collection)), EncryptionChoice.NONE);
  }

  /**
   * Makes the transaction conflict with every concurrent transaction that calls this for the
   * collection. Conflicts otherwise cover only the documents that were read, and not those that a
   * query would find later.
   */
  public void excludeOthers() {
    principal.rights().requireWrite(collection.name());
    Generations.excludeOthers(transaction.local(), collection);
  }

  /** Upserts converted values. A stored document must have the encryption already. */
  public DocId upsert(Map<String, Value> document, EncryptionChoice encryption) {
    JsonFields.requireNoDocId(document);
    // A new document gets no commit for a null, which could win against a peer's value.
    Map<String, Value> initial = new LinkedHashMap<>(document);
    collection.fields().stream()
        .filter(field -> field.defaultValue() == null)
        .forEach(field -> initial.remove(field.name(), Value.NULL));
    return transaction
        .writer(principal)
        .upsert(collection, initial, encryption, stored -> differences(stored, document));
  }

  /**
   * Throws unless the document that a create has found can stand for the given values. It must be
   * readable and not deleted. If a key identifies it, it must also have these values now.
   *
   * @param exists the create's error DOCUMENT_EXISTS
   */
  public void requireStored(Map<String, Value> document, DefraException exists) {
    StoredDocument stored =
        exists.context().get("DocID") instanceof DocId docId
            ? transaction.documents(principal).get(collection, docId, false).orElse(null)
            : null;
    if (stored == null) {
      throw exists;
    }
    if (!collection.identity().hasKey()) {
      return;
    }
    var different = new TreeSet<String>();
    document.forEach((name, value) -> {
      boolean isRelation = !collection.field(name).orElseThrow().isStored();
      int at = collection.indexOf(isRelation ? name + "_id" : name);
      FieldKind kind = collection.valueKind(collection.fields().get(at));
      if (stored.isHidden(at) || !ValueNotation.areEqual(kind, value, stored.value(at))) {
        different.add(name);
      }
    });
    if (!different.isEmpty()) {
      throw exists.with("Different", String.join(",", different));
    }
  }

  /** Returns the document that has the key among these values, like {@link #get}. */
  public Optional<JsonWriter> getByKey(@Nullable Object input) {
    return Optional.ofNullable(
            byKey(ValueConverter.EXACT.document(input, new JsonFields(collection))))
        .map(this::print);
  }

  private @Nullable StoredDocument byKey(Map<String, Value> values) {
    var finder = new KeyFinder(transaction.documents(principal), transaction.local());
    return finder.find(collection, DeclaredKey.require(collection, values)).live();
  }

  /**
   * Returns a document as an object of the fields that are set.
   *
   * @throws DefraException INVALID_DOC_ID
   */
  public Optional<JsonWriter> get(String docId, boolean isDeletedShown) {
    DocId parsed = DocIds.parse(docId);
    Optional<StoredDocument> found =
        transaction.documents(principal).get(collection, parsed, isDeletedShown);
    if (found.isEmpty()) {
      transaction.documents(principal).reportIfHidden(collection, parsed);
      transaction.noteMissed(collection, parsed);
    }
    return found.map(this::print);
  }

  private JsonWriter print(StoredDocument document) {
    transaction.noteRead(document);
    return DocumentPrinter.print(collection, document);
  }

  /**
   * Updates the given fields of a document. Input with the document's {@code _docID}, as {@link
   * #get} returns it, describes the wanted state: its counters are totals, not increments.
   *
   * @param input the input of a {@link ValueConverter}
   * @throws DefraException DOCUMENT_NOT_FOUND, DOCUMENT_DELETED, and the errors of {@link
   *     io.defradb.db.DocumentWriter#update}
   */
  public void update(String docId, @Nullable Object input) {
    DocId id = DocIds.parse(docId);
    StoredDocument stored = stored(id);
    Map<String, Value> changes;
    try {
      changes = ValueConverter.EXACT.document(input, new JsonFields(collection));
      if (changes.remove(JsonFields.DOC_ID, new Value.Text(stored.docId().text()))) {
        changes = differences(stored, changes);
      }
    } catch (DefraException rejected) {
      throw rejected.context().containsKey("Field") ? rejected.with("DocID", id) : rejected;
    }
    requireActive(stored);
    JsonFields.requireNoDocId(changes);
    transaction.writer(principal).update(collection, id, changes);
  }

  /**
   * Gives these values to the document that their {@code _docID} names, or upserts values without a
   * DocID. Counters are totals.
   */
  public DocId updateOrUpsert(Map<String, Value> document, EncryptionChoice encryption) {
    Map<String, Value> wanted = new LinkedHashMap<>(document);
    if (!(wanted.remove(JsonFields.DOC_ID) instanceof Value.Text docId)) {
      return upsert(document, encryption);
    }
    StoredDocument stored = stored(DocIds.parse(docId.value()));
    requireActive(stored);
    transaction
        .writer(principal)
        .update(collection, stored.docId(), differences(stored, wanted), encryption);
    return stored.docId();
  }

  /** Returns the active document that the {@code _docID} or the key among these values names. */
  public Optional<StoredDocument> named(Map<String, Value> document) {
    StoredDocument stored =
        document.get(JsonFields.DOC_ID) instanceof Value.Text docId
            ? stored(DocIds.parse(docId.value()))
            : byKey(document);
    return Optional.ofNullable(stored).filter(it -> !it.isDeleted());
  }

  /** Gives these values to the empty fields of a document, and returns whether it has changed. */
  public boolean fill(StoredDocument stored, Map<String, Value> document) {
    Map<String, Value> wanted = new LinkedHashMap<>(document);
    wanted.remove(JsonFields.DOC_ID);
    for (String name : document.keySet()) {
      int at = collection.indexOf(name);
      if (at >= 0 && !collection.fields().get(at).isStored()) {
        at = collection.indexOf(name + "_id");
      }
      if (at >= 0 && (stored.isHidden(at) || !stored.value(at).isNull())) {
        wanted.remove(name);
      }
    }
    Map<String, Value> changes = differences(stored, wanted);
    if (!changes.isEmpty()) {
      transaction.writer(principal).update(collection, stored.docId(), changes);
    }
    return !changes.isEmpty();
  }

  /** Returns the changes that give a document the wanted values. */
  private Map<String, Value> differences(StoredDocument stored, Map<String, Value> wanted) {
    Map<String, Value> changes = new LinkedHashMap<>(wanted);
    for (int i = 0; i < collection.fields().size(); i++) {
      CollectionField field = collection.fields().get(i);
      Value value = wanted.get(field.name());
      if (value == null || !field.isStored()) {
        continue;
      }
      Value current = stored.value(i);
      if (value.equals(current)) {
        changes.remove(field.name());
      } else if (field.crdt().isCounter()) {
        try {
          changes.put(field.name(), Counter.incrementTo(StoredFields.kind(field), current, value));
        } catch (DefraException rejected) {
          throw rejected.with("Field", field.name());
        }
      }
    }
    return changes;
  }

  /**
   * Deletes a document.
   *
   * @throws DefraException DOCUMENT_NOT_FOUND, DOCUMENT_DELETED
   */
  public void delete(String docId) {
    DocId id = DocIds.parse(docId);
    requireActive(stored(id));
    transaction.writer(principal).delete(collection, id);
  }

  private StoredDocument stored(DocId docId) {
    Optional<StoredDocument> stored = transaction.documents(principal).get(collection, docId, true);
    if (stored.isEmpty()) {
      transaction.documents(principal).reportIfHidden(collection, docId);
      transaction.writer(principal).requireNotEvicted(collection, docId);
    }
    return stored.orElseThrow(JsonDocuments::notFound);
  }

  private static void requireActive(StoredDocument stored) {
    if (stored.isDeleted()) {
      throw new DefraException(
          ErrorCode.DOCUMENT_DELETED,
          "a document with the given ID has been deleted",
          "DocID",
          stored.docId());
    }
  }

  /** Creates the error for a document that is missing or hidden from the principal. */
  public static DefraException notFound() {
    return new DefraException(
        ErrorCode.DOCUMENT_NOT_FOUND, "document not found or not authorized to access");
  }
}
