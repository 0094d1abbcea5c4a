package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.backup.ImportedDocuments.Imported;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.PlainJson;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private final @Nullable ChangedDocuments changed;
  private final Map<String, BackupFields> fieldsByCollection = new HashMap<>();

  /** The values for creating a document, so that it gets {@code docId}. */
  private record Beginning(Map<String, Value> values, DocId docId, boolean isTwin) {}

  /**
   * Begins an import within a transaction.
   *
   * @param changed the changed documents of the file; existing documents then stay unchanged.
   *     {@code null}: an existing document is an error
   */
  DocumentImport(
      Transaction transaction,
      Principal principal,
      ImportedDocuments imported,
      @Nullable ChangedDocuments changed) {
    this.transaction = transaction;
    this.principal = principal;
    this.writer = transaction.writer(principal);
    this.imported = imported;
    this.changed = changed;
  }

  /**
   * Creates a document. Returns false if it existed before.
   *
   * @throws DefraException COLLECTION_NOT_FOUND, and the errors of a create
   */
  boolean create(BackupDocument document) throws IOException {
    BackupFields fields = fields(document);
    Map<String, Value> values = values(document, fields);
    if (isHereAsExported(document, fields)) {
      note(document, Objects.requireNonNull(document.formerId()));
      return false;
    }
    Beginning beginning = beginning(document, fields, values);
    DocId docId = beginning.docId;
    boolean isNew = true;
    try {
      if (beginning.isTwin) {
        writer.createByKey(
            fields.collection(),
            docId,
            beginning.values,
            Map.of(),
            DocumentWriter.EncryptionChoice.NONE);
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
      if (changed == null || refused.code() != ErrorCode.DOCUMENT_EXISTS) {
        throw document.named(
            new DefraException(
                refused.code(), "failed to save a new doc to collection", Map.of(), refused));
      }
    }
    note(document, docId);
    return isNew;
  }

  private void note(BackupDocument document, DocId docId) throws IOException {
    DocId name = document.name();
    if (name != null) {
      DocId formerId = document.formerId();
      imported.add(name, new Imported(docId, formerId == null ? name : formerId));
    }
  }

  /**
   * Returns whether this node still has a changed document under the DocID that it had when it was
   * exported. If another document of the file gets that DocID on import, the stored document can
   * come from an earlier run. This is ruled out if the stored values are those of this document, or
   * if the other document is also stored under its former DocID.
   */
  private boolean isHereAsExported(BackupDocument document, BackupFields fields)
      throws IOException {
    DocId formerId = document.formerId();
    if (changed == null || formerId == null || formerId.equals(document.newId())) {
      return false;
    }
    if (document.newId() != null && document.newId().equals(valueId(fields, formerId))) {
      return true;
    }
    DocId at = formerId;
    for (int i = 0; i < RENAMED_MAX; i++) {
      if (transaction.documents(principal).get(fields.collection(), at, true).isEmpty()) {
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

  /**
   * Returns whether {@code docId} belongs to another changed document of the file, which this node
   * has as it was exported.
   */
  private boolean isOfAnother(BackupDocument document, BackupFields fields, DocId docId)
      throws IOException {
    DocId newId = changed == null || document.isOf(docId) ? null : changed.newId(docId);
    return newId != null && newId.equals(valueId(fields, docId));
  }

  /** Returns the DocID derived from a stored document's values, or null if it does not exist. */
  private @Nullable DocId valueId(BackupFields fields, DocId docId) {
    return transaction
        .documents(principal)
        .get(fields.collection(), docId, false)
        .map(stored -> fields.derive(fields.values(stored)))
        .orElse(null);
  }

  /**
   * Updates references to documents whose DocID on this node differs from that in the file.
   * References that were changed since the import stay unchanged.
   */
  void correct(BackupDocument document) throws IOException {
    BackupFields fields = fields(document);
    Map<String, Value> moved = new HashMap<>();
    Map<String, Value> values = fields.keys().isEmpty() ? Map.of() : values(document, fields);
    for (String reference : fields.keys().keySet()) {
      if (values.get(reference) instanceof Value.Text key) {
        Imported target = imported.find(new DocId(key.value()));
        if (target != null && !target.docId().text().equals(key.value())) {
          moved.put(reference, new Value.Text(target.docId().text()));
        }
      }
    }
    if (moved.isEmpty()) {
      return;
    }
    DocId docId = docIdHere(document, fields, values);
    Map<String, Value> stored =
        transaction
            .documents(principal)
            .get(fields.collection(), docId, false)
            .<Map<String, Value>>map(fields::values)
            .orElse(Map.of());
    moved
        .keySet()
        .removeIf(reference -> !Objects.equals(values.get(reference), stored.get(reference)));
    if (!moved.isEmpty()) {
      writer.update(fields.collection(), docId, moved);
    }
  }

  private DocId docIdHere(BackupDocument document, BackupFields fields, Map<String, Value> values)
      throws IOException {
    DocId name = document.name();
    Imported known = name == null ? null : imported.find(name);
    return known != null && document.isOf(known.formerId())
        ? known.docId()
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
    return new Beginning(first, docId, foretold != null && foretold.isTwin);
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
      return completed(document, fields, values);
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
      if (fields.derive(first).equals(newId)) {
        return new Beginning(first, newId, false);
      }
      if (fields.deriveTwin(first, document.formerId()).equals(newId)) {
        return new Beginning(first, newId, true);
      }
    }
    return null;
  }
}
