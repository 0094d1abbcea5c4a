package io.defradb.db.ingest;

import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.LocalState;
import io.defradb.db.StoredDocument;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the document that a record ingested from an external source, such as Kafka, refers to: by
 * document ID, business key or unique index.
 */
final class DocumentFinder {
  /**
   * The result of a search.
   *
   * @param docId of the document, or of the one that a create would add
   * @param live the active document, or {@code null} if there is none
   * @param generation that of the active document, or of the one that a create would add
   */
  record Found(DocId docId, @Nullable StoredDocument live, long generation) {}

  private final DocumentReader documents;
  private final LocalState local;

  DocumentFinder(DocumentReader documents, LocalState local) {
    this.documents = documents;
    this.local = local;
  }

  Found byDocId(IngestCollection collection, DocId docId) {
    StoredDocument stored = documents.get(collection.version(), docId, true).orElse(null);
    return new Found(docId, stored == null || stored.isDeleted() ? null : stored, 0);
  }

  /**
   * Finds the active document of a business key, or the next free generation. Generations above the
   * recorded one are checked, too, because some documents were written without recording theirs.
   */
  private Found byKey(IngestCollection collection, Map<String, Value> key) {
    String collectionId = collection.version().collectionId();
    DocId base = Generations.docId(key, 0, collection.kinds(), collectionId);
    long generation = collection.hasGenerations() ? Generations.highest(local, base) : 0;
    while (true) {
      DocId docId =
          generation == 0
              ? base
              : Generations.docId(key, generation, collection.kinds(), collectionId);
      StoredDocument stored = documents.get(collection.version(), docId, true).orElse(null);
      if (stored == null || !stored.isDeleted()) {
        return new Found(docId, stored, generation);
      }
      generation++;
      if (!collection.hasGenerations()) {
        return new Found(docId, null, generation);
      }
    }
  }

  /**
   * Finds a document like {@link #byKey(IngestCollection, Map)}.
   *
   * @param isByIndex whether to search the unique index on exactly the key's fields first
   */
  Found byKey(IngestCollection collection, Map<String, Value> key, boolean isByIndex) {
    StoredDocument indexed = isByIndex ? byIndex(collection, key).orElse(null) : null;
    return indexed == null ? byKey(collection, key) : new Found(indexed.docId(), indexed, 0);
  }

  /**
   * Returns the deleted document that last had a key; empty if there is none.
   *
   * @param free the result of a search for the key, without an active document
   */
  Optional<StoredDocument> predecessor(
      IngestCollection collection, Map<String, Value> key, Found free) {
    if (free.generation() == 0) {
      return Optional.empty();
    }
    CollectionVersion version = collection.version();
    DocId docId =
        Generations.docId(key, free.generation() - 1, collection.kinds(), version.collectionId());
    return documents.get(version, docId, true);
  }

  /** Finds the active document through a unique index on exactly the key's fields. */
  private Optional<StoredDocument> byIndex(IngestCollection collection, Map<String, Value> key) {
    IndexDescription index =
        collection
            .uniqueIndexOn(key)
            .orElseThrow(
                () ->
                    IngestCollection.invalidKey(
                        "no unique index on exactly the key", "Fields", key.keySet()));
    List<Value> values = new ArrayList<>(key.size());
    for (IndexDescription.IndexedField field : index.fields()) {
      values.add(key.getOrDefault(field.name(), Value.NULL));
    }
    CollectionVersion version = collection.version();
    try (DocumentCursor cursor = documents.byIndex(version, index, values)) {
      return Optional.ofNullable(cursor.next());
    }
  }
}
