package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.backup.ImportedDocuments.Imported;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.KeyFinder;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.PlainJson;
import io.defradb.schema.DocumentIdentity;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates the documents read from a JSON backup in one transaction, and restores their references
 * to each other.
 *
 * <p>A document gets the new DocID that its export contains. If its references form a cycle, that
 * DocID is derived from the values without some of them; an update sets those afterwards.
 */
final class DocumentImport {
  /**
   * Maximum number of references in a document for which every combination of omissions is tried.
   */
  private static final int REFERENCES_MAX = 8;

  /**
   * Maximum length of a chain of changed documents in which each got the values that the next one
   * had.
   */
  private static final int RENAMED_MAX = 100;

  private final Transaction transaction;
  private final Principal principal;
  private final DocumentWriter writer;
  private final ImportedDocuments imported;
  private final ChangedDocuments changed;
  private final Map<String, BackupFields> fieldsByCollection = new HashMap<>();

  /**
   * The values for creating a document, so that it gets {@code docId}.
   *
   * @param hasOwnId whether the DocID differs from that which a create derives
   */
  private record Beginning(Map<String, Value> values, DocId docId, boolean hasOwnId) {}

  /**
   * Begins an import within a transaction.
   *
   * @param changed the changed documents of the file
   */
  DocumentImport(
      Transaction transaction,
      Principal principal,
      ImportedDocuments imported,
      ChangedDocuments changed) {
    this.transaction = transaction;
    this.principal = principal;
    this.writer = transaction.writer(principal).forCopies();
    this.imported = imported;
    this.changed = changed;
  }

  /**
   * Creates a document. Returns false if it existed before, or is left out.
   *
   * @throws DefraException COLLECTION_NOT_FOUND, and the errors of a create
   */
  boolean create(BackupDocument document, BackupWarnings warnings) throws IOException {
    BackupFields fields = fields(document);
    if (warnings.noteForgotten(transaction, fields.collection(), document.formerId())
        || warnings.noteForgotten(transaction, fields.collection(), document.newId())) {
      return false;
    }
    try {
      Map<String, Value> values = values(document, fields);
      boolean isNew = create(document, fields, values);
      if (isNew) {
        warnings.noteCounters(fields.collection(), values);
      } else {
        warnings.add(BackupWarnings.Kind.EXISTING, document.collection());
      }
      return isNew;
    } catch (DefraException refused) {
      if (refused.code() != ErrorCode.DOCUMENT_ERASED) {
        throw refused;
      }
    }
    warnings.add(BackupWarnings.Kind.ERASED, document.collection());
    return false;
  }

  private boolean create(BackupDocument document, BackupFields fields, Map<String, Value> values)
      throws IOException {
    if (fields.collection().identity().hasKey()) {
      return createByKey(document, fields, values);
    }
    if (isHereAsExported(document, fields, values)) {
      note(document, Objects.requireNonNull(document.formerId()));
      return false;
    }
    Beginning beginning = beginning(document, fields, values);
    DocId docId = beginning.docId;
    boolean isNew = true;
    try {
      if (beginning.hasOwnId
          || !values.keySet().containsAll(fields.collection().identity().generated())) {
        writer.createWithId(
            fields.collection(), docId, beginning.values, DocumentWriter.EncryptionChoice.NONE);
      } else {
        docId =
            writer.create(
                fields.collection(), beginning.values, DocumentWriter.EncryptionChoice.NONE);
      }
      Map<String, Value> later = new HashMap<>(values);
      later.keySet().removeAll(beginning.values.keySet());
      for (String reference : ownReferences(document, fields, values)) {
        later.put(reference, new Value.Text(docId.text()));
      }
      if (!later.isEmpty()) {
        writer.update(fields.collection(), docId, later);
      }
    } catch (DefraException refused) {
      isNew = false;
      // The stored document can have the DocID that the Go node derives.
      docId = new DocId(refused.context().getOrDefault("DocID", docId.text()).toString());
      if (refused.code() != ErrorCode.DOCUMENT_EXISTS
          || (document.name() == null && imported.findCreated(docId) != null)) {
        throw notSaved(document, refused);
      }
    }
    note(document, docId);
    return isNew;
  }

  private boolean createByKey(
      BackupDocument document, BackupFields fields, Map<String, Value> values) throws IOException {
    Map<String, Value> linked = withMovedKey(fields, values);
    try {
      note(
          document,
          writer.create(fields.collection(), linked, DocumentWriter.EncryptionChoice.NONE));
      return true;
    } catch (DefraException refused) {
      if (refused.code() != ErrorCode.DOCUMENT_EXISTS && refused.code() != ErrorCode.KEY_DELETED) {
        throw notSaved(document, refused);
      }
      DocId docId = byKey(fields, linked);
      Imported other = imported.findCreated(docId);
      if (other != null && !document.isOf(other.formerId())) {
        throw notSaved(document, refused); // the file has two documents with this key
      }
      if (document.name() == null && differs(fields, docId, values)) {
        throw notSaved(document, refused); // no export, and no repetition of this import
      }
      note(document, docId);
      return false;
    }
  }

  /** Returns whether a stored document lacks some of these values, apart from references. */
  private boolean differs(BackupFields fields, DocId docId, Map<String, Value> values) {
    Map<String, Value> lacking = new HashMap<>(values);
    lacking.keySet().removeAll(fields.keys().keySet());
    lacking.values().removeIf(Value::isNull);
    transaction
        .documents(principal)
        .get(fields.collection(), docId, true)
        .ifPresent(stored -> fields.values(stored).forEach(lacking::remove));
    return !lacking.isEmpty();
  }

  /** Translates the references in a key, because {@link #correct} cannot change them later. */
  private Map<String, Value> withMovedKey(BackupFields fields, Map<String, Value> values)
      throws IOException {
    Map<String, Value> moved = moved(fields, values);
    moved.keySet().retainAll(fields.collection().identity().key());
    values.forEach(moved::putIfAbsent);
    return moved;
  }

  private DocId byKey(BackupFields fields, Map<String, Value> values) {
    return new KeyFinder(transaction.documents(principal), transaction.local())
        .find(fields.collection(), DeclaredKey.require(fields.collection(), values))
        .docId();
  }

  private static DefraException notSaved(BackupDocument document, DefraException refused) {
    return document.named(
        new DefraException(
            refused.code(), "failed to save a new doc to collection", Map.of(), refused));
  }

  private void note(BackupDocument document, DocId docId) throws IOException {
    DocId name = Objects.requireNonNullElse(document.name(), docId);
    imported.add(name, new Imported(docId, Objects.requireNonNullElse(document.formerId(), name)));
  }

  /**
   * Returns whether this node still has a document under the DocID that it had when it was
   * exported. If another document of the file gets that DocID on import, the stored document can
   * come from an earlier run. This is ruled out if the stored values are those of this document, or
   * if the other document is also stored under its former DocID.
   */
  private boolean isHereAsExported(
      BackupDocument document, BackupFields fields, Map<String, Value> values) throws IOException {
    DocId formerId = document.formerId();
    if (formerId == null) {
      return false;
    }
    if (formerId.equals(document.newId())) {
      return isStored(fields, formerId)
          && changed.formerId(formerId) == null
          && imported.find(formerId) == null
          && !isTakenByOtherList(fields, formerId, values);
    }
    if (hasValuesOf(fields, formerId, document.newId())) {
      return true;
    }
    DocId at = formerId;
    for (int i = 0; i < RENAMED_MAX; i++) {
      if (!isStored(fields, at)) {
        return false;
      }
      DocId other = changed.formerId(at);
      if (other == null) {
        return true;
      }
      at = other;
    }
    return false;
  }

  /** Returns whether this node has a document, also a deleted one or one of another owner. */
  private boolean isStored(BackupFields fields, DocId docId) {
    return transaction.commits().tip(fields.collection(), docId).isPresent();
  }

  /**
   * Returns whether {@code docId} belongs to another changed document of the file, which this node
   * has as it was exported.
   */
  private boolean isOfAnother(BackupDocument document, BackupFields fields, DocId docId)
      throws IOException {
    return !document.isOf(docId) && hasValuesOf(fields, docId, changed.newId(docId));
  }

  /** Returns whether the values of the stored document {@code docId} result in {@code newId}. */
  private boolean hasValuesOf(BackupFields fields, DocId docId, @Nullable DocId newId) {
    return newId != null
        && storedValues(fields, docId).filter(values -> fields.isIdOf(values, newId)).isPresent();
  }

  /**
   * Returns whether a document that was never changed has this DocID for other values. The Go node
   * gives one DocID to documents whose lists differ only in their elements.
   */
  private boolean isTakenByOtherList(BackupFields fields, DocId docId, Map<String, Value> values) {
    return transaction.commits().tip(fields.collection(), docId).orElseThrow().height() == 1
        && fields.isIdOf(values, docId)
        && storedValues(fields, docId)
            .filter(stored -> !fields.derive(stored).equals(fields.derive(values)))
            .isPresent();
  }

  private Optional<Map<String, Value>> storedValues(BackupFields fields, DocId docId) {
    return transaction
        .documents(principal)
        .get(fields.collection(), docId, false)
        .map(fields::values);
  }

  /**
   * Updates references to documents whose DocID on this node differs from that in the file.
   * References that were changed since the import stay unchanged.
   */
  void correct(BackupDocument document) throws IOException {
    BackupFields fields = fields(document);
    Map<String, Value> values = fields.keys().isEmpty() ? Map.of() : values(document, fields);
    Map<String, Value> moved = moved(fields, values);
    if (moved.isEmpty()) {
      return;
    }
    DocId docId = docIdHere(document, fields, values);
    Map<String, Value> stored = storedValues(fields, docId).orElse(Map.of());
    moved
        .keySet()
        .removeIf(reference -> !Objects.equals(values.get(reference), stored.get(reference)));
    if (!Collections.disjoint(moved.keySet(), fields.collection().identity().key())) {
      throw document.named(
          new DefraException(
              ErrorCode.INVALID_VALUE,
              "a key refers to a later document of the file that gets another DocID: put the related"
                  + " collection first",
              "Collection",
              document.collection()));
    }
    if (!moved.isEmpty()) {
      writer.update(fields.collection(), docId, moved);
    }
  }

  /** Returns the references whose targets were imported under another DocID, with that DocID. */
  private Map<String, Value> moved(BackupFields fields, Map<String, Value> values)
      throws IOException {
    Map<String, Value> moved = new HashMap<>();
    for (String reference : fields.keys().keySet()) {
      if (values.get(reference) instanceof Value.Text key) {
        Imported target = imported.find(new DocId(key.value()));
        if (target != null && !target.docId().text().equals(key.value())) {
          moved.put(reference, new Value.Text(target.docId().text()));
        }
      }
    }
    return moved;
  }

  private DocId docIdHere(BackupDocument document, BackupFields fields, Map<String, Value> values)
      throws IOException {
    DocId name = document.name();
    Imported known = name == null ? null : imported.find(name);
    if (known != null && document.isOf(known.formerId())) {
      return known.docId();
    }
    return fields.collection().identity().hasKey()
        ? byKey(fields, values)
        : beginning(document, fields, values).docId;
  }

  /**
   * Returns the values for creating the document. If another document of the file has the same
   * values, this one gets a DocID of its own.
   */
  private Beginning beginning(
      BackupDocument document, BackupFields fields, Map<String, Value> values) throws IOException {
    Beginning foretold = foretold(document, fields, values);
    Map<String, Value> first = foretold == null ? new HashMap<>(values) : foretold.values;
    if (foretold == null) {
      ownReferences(document, fields, values).forEach(first::remove);
    }
    DocId docId = foretold == null ? fields.derive(first) : foretold.docId;
    Imported other = document.name() == null ? null : imported.findCreated(docId);
    if (other != null && !document.isOf(other.formerId()) || isOfAnother(document, fields, docId)) {
      return new Beginning(first, fields.deriveTwin(first, document.formerId()), true);
    }
    DocId formerId = document.formerId();
    if (foretold != null
        && formerId != null
        && formerId.equals(document.newId())
        && !formerId.equals(docId)
        && !isStored(fields, formerId)) {
      return new Beginning(first, formerId, true); // peers know it by the Go node's DocID
    }
    return new Beginning(first, docId, foretold != null && foretold.hasOwnId);
  }

  private BackupFields fields(BackupDocument document) {
    return fieldsByCollection.computeIfAbsent(
        document.collection(),
        name -> new BackupFields(BackupExport.collection(transaction.catalog(), name)));
  }

  private static Map<String, Value> values(BackupDocument document, BackupFields fields) {
    try {
      FieldKinds kinds = document.newId() == null ? fields : name -> asStored(fields.kindOf(name));
      Map<String, Value> values =
          new HashMap<>(ValueConverter.EXACT.document(PlainJson.object(document.fields()), kinds));
      fields.nameByKeys(values);
      Map<String, Value> completed = completed(document, fields, values);
      DocumentIdentity identity = fields.collection().identity();
      if (document.newId() == null || !completed.keySet().containsAll(identity.key())) {
        fields.generate(completed, document); // otherwise it is restored as it was exported
      }
      return completed;
    } catch (DefraException invalid) {
      throw document.named(
          new DefraException(
              invalid.code(), "failed to create a new doc from map", Map.of(), invalid));
    }
  }

  /**
   * Adds fields that the file omits. If the export is of this very collection, they were null: the
   * values then result in the DocID given in the file. Otherwise they get their default values.
   */
  private static Map<String, Value> completed(
      BackupDocument document, BackupFields fields, Map<String, Value> values) {
    Map<String, Value> exported = new HashMap<>(values);
    fields.complete(exported, true);
    if (exported.size() == values.size()) {
      return values;
    }
    if (foretold(document, fields, exported) != null) {
      return exported;
    }
    fields.complete(values, false);
    return values;
  }

  private static @Nullable FieldKind asStored(@Nullable FieldKind kind) {
    return kind == null ? null : kind.asStored();
  }

  /** Returns the names of the references from the document to itself. */
  private static List<String> ownReferences(
      BackupDocument document, BackupFields fields, Map<String, Value> values) {
    DocId newId = document.newId();
    return newId == null
        ? List.of()
        : fields.keys().keySet().stream()
            .filter(name -> new Value.Text(newId.text()).equals(values.get(name)))
            .toList();
  }

  /**
   * Finds the values that result in the DocID given in the file: all except some references.
   * Returns {@code null} if there are none; then the export is of another collection, or was
   * edited.
   */
  private static @Nullable Beginning foretold(
      BackupDocument document, BackupFields fields, Map<String, Value> values) {
    DocId newId = document.newId();
    if (newId == null) {
      return null;
    }
    Map<String, Value> others = new HashMap<>(values);
    ownReferences(document, fields, values).forEach(others::remove);
    List<String> references =
        fields.keys().keySet().stream()
            .filter(name -> others.get(name) instanceof Value.Text)
            .limit(REFERENCES_MAX)
            .toList();
    for (int choice = 0; choice < 1 << references.size(); choice++) {
      Map<String, Value> first = new HashMap<>(others);
      for (int i = 0; i < references.size(); i++) {
        if ((choice >> i & 1) == 1) {
          first.remove(references.get(i));
        }
      }
      if (fields.isIdOf(first, newId)) {
        return new Beginning(first, fields.derive(first), false);
      }
      if (fields.isIdOf(fields.twin(first, document.formerId()), newId)) {
        return new Beginning(first, fields.deriveTwin(first, document.formerId()), true);
      }
    }
    return null;
  }
}
