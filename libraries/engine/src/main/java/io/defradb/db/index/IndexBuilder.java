package io.defradb.db.index;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.RecordView;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.RelationSides;
import io.defradb.storage.Cursor;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds new indexes from the existing documents, and deletes the entries of dropped ones. */
public final class IndexBuilder {
  private final DocumentIndexes indexes;

  public IndexBuilder(DocumentIndexes indexes) {
    this.indexes = indexes;
  }

  /**
   * Builds an index and removes entries that an older index with the same ID has left. Throws
   * UNIQUE_VIOLATION if two documents have the same values; the caller must then discard the
   * transaction.
   */
  public void build(
      Overlay overlay, int collection, CollectionVersion version, IndexDescription index) {
    // Conflict with concurrent transactions that add documents, which this index would miss.
    overlay.noteRead(ColumnFamilies.STATE, DocumentKey.prefix(collection));
    drop(overlay, collection, index);
    Map<String, Integer> numbers = numbers(version, index);
    try (Cursor documents = overlay.cursor(ColumnFamilies.STATE, DocumentKey.range(collection))) {
      while (documents.next()) {
        var record = new RecordView(documents.value());
        if (!record.isDeleted()) {
          overlay.spillIfFull();
          add(overlay, collection, version, index, documents.key(), values(record, numbers));
        }
      }
    }
  }

  /**
   * Builds the built-in index on the key of a relation, which writes use to keep it one-to-one.
   *
   * @throws DefraException UNIQUE_VIOLATION if two documents link to the same one
   */
  public void buildOneToOne(
      Overlay overlay, int collection, CollectionVersion version, String relation) {
    int number = StoredFields.number(version, RelationSides.keyName(relation));
    int index = SystemIndexes.relationIndex(number);
    overlay.noteRead(ColumnFamilies.STATE, DocumentKey.prefix(collection));
    drop(overlay, collection, index);
    try (Cursor documents = overlay.cursor(ColumnFamilies.STATE, DocumentKey.range(collection))) {
      while (documents.next()) {
        var record = new RecordView(documents.value());
        Bytes key = record.isDeleted() ? ValueCbor.NULL : record.value(number);
        if (!key.equals(ValueCbor.NULL)) {
          overlay.spillIfFull();
          DocId docId = DocumentKey.docId(documents.key());
          if (indexes.hidden().claim(overlay, collection, number, key, docId) != null) {
            throw new DefraException(
                ErrorCode.UNIQUE_VIOLATION,
                "a relation cannot be one-to-one while several documents link to the same one:"
                    + " change their links, or make the other side a list",
                "Field",
                version.name() + "." + relation);
          }
          overlay.put(
              ColumnFamilies.INDEX,
              indexes.keys().entry(collection, index, List.of(key), docId),
              DocumentIndexes.EMPTY);
        }
      }
    }
  }

  /**
   * Indexes the existing documents by the key that their collection declares.
   *
   * @throws DefraException UNIQUE_VIOLATION if two documents have the same key
   */
  public void buildKeys(Overlay overlay, int collection, CollectionVersion version) {
    overlay.noteRead(ColumnFamilies.STATE, DocumentKey.prefix(collection));
    drop(overlay, collection, KeyIndex.ID);
    try (Cursor documents = overlay.cursor(ColumnFamilies.STATE, DocumentKey.range(collection))) {
      while (documents.next()) {
        overlay.spillIfFull();
        DocId docId = DocumentKey.docId(documents.key());
        Map<String, Bytes> values = KeyIndex.values(version, documents.value());
        indexes
            .declaredKeys()
            .update(overlay, collection, version, docId, null, values, IndexBuilder::refuse);
      }
    }
  }

  private void add(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      IndexDescription index,
      byte[] documentKey,
      Map<String, Bytes> values) {
    for (List<Bytes> entry : DocumentIndexes.entries(version, index, values)) {
      if (index.isUnique()) {
        DocId docId = DocumentKey.docId(documentKey);
        indexes.add(
            overlay, collection, version, index, docId, entry, values, IndexBuilder::refuse);
      } else {
        overlay.put(
            ColumnFamilies.INDEX,
            indexes.keys().entry(collection, index.id(), entry, documentKey),
            DocumentIndexes.EMPTY);
      }
    }
  }

  /** Returns the numbers of the index's fields by name. */
  private static Map<String, Integer> numbers(CollectionVersion version, IndexDescription index) {
    Map<String, Integer> numbers = new LinkedHashMap<>();
    for (IndexDescription.IndexedField field : index.fields()) {
      numbers.put(field.name(), StoredFields.number(version, field.name()));
    }
    return numbers;
  }

  private static Map<String, Bytes> values(RecordView record, Map<String, Integer> numbers) {
    Map<String, Bytes> values = new HashMap<>();
    numbers.forEach((name, number) -> {
      if (number >= 0) {
        values.put(name, record.value(number));
      }
    });
    return values;
  }

  private static void refuse(DefraException violation) {
    throw violation;
  }

  public void drop(Overlay overlay, int collection, IndexDescription index) {
    drop(overlay, collection, index.id());
  }

  private void drop(Overlay overlay, int collection, int indexId) {
    try (Cursor entries =
        overlay.cursor(ColumnFamilies.INDEX, indexes.keys().all(collection, indexId))) {
      while (entries.next()) {
        overlay.spillIfFull();
        overlay.delete(ColumnFamilies.INDEX, entries.key());
      }
    }
  }
}
