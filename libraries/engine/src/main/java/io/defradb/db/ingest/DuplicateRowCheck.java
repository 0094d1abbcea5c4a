package io.defradb.db.ingest;

import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.identity.KeyFinder.Found;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Rejects the row of a table whose key finds no document although the row has one: a document that
 * a client has created, or one whose decimal key has another scale. A write would duplicate that
 * document, and a delete would leave it behind. An instance serves one batch.
 */
final class DuplicateRowCheck {
  /** The documents that one search reads. Larger collections need an index on the key. */
  private static final int DOCUMENTS_MAX = 1000;

  private static final long BYTES_MAX = 1 << 20;

  private final DocumentFinder finder;
  private final DocumentReader snapshot;
  private final Map<Scan, Map<Map<String, Value>, DocId>> scans = new HashMap<>();

  private record Scan(String collection, Set<String> keyFields) {}

  /**
   * @param snapshot reads outside the batch's transaction, in which a scan would conflict with the
   *     batches of all other partitions
   */
  DuplicateRowCheck(DocumentFinder finder, DocumentReader snapshot) {
    this.finder = finder;
    this.snapshot = snapshot;
  }

  /** Rejects a key that has a document under the same number with more or fewer trailing zeros. */
  void requireNoOtherScale(
      IngestCollection collection,
      Map<String, Value> key,
      Set<String> decimals,
      boolean isByIndex) {
    for (String field : NumericKeys.scales(key, decimals).keySet()) {
      for (int scale = 0; scale <= NumericKeys.SCALE_MAX; scale++) {
        Found found =
            finder.byKey(collection, NumericKeys.spelled(key, Map.of(field, scale)), isByIndex);
        if (found.live() != null) {
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "a key that may be a decimal has a document with another scale: if it is a number,"
                  + " declare its field with @decimal, or let Debezium propagate the column's type;"
                  + " set the sink's collection.shared=true if the keys are strings of different rows",
              "Field",
              field,
              "DocID",
              found.docId());
        }
      }
    }
  }

  /** Rejects a key that a document has without a DocID that is derived from it. */
  void requireNoClientDocument(IngestCollection collection, Map<String, Value> key) {
    DocId docId = candidates(collection, key).get(key);
    StoredDocument live = docId == null ? null : finder.byDocId(collection, docId).live();
    if (live != null && keyOf(collection, live, key.keySet()).equals(key)) {
      throw new DefraException(
          ErrorCode.DOCUMENT_EXISTS,
          "a document that was not created from this key has the same key values: add a unique"
              + " index on the key fields, and set the sink's primary.key.match=index",
          "Fields",
          new TreeSet<>(key.keySet()),
          "DocID",
          live.docId());
    }
  }

  private Map<Map<String, Value>, DocId> candidates(
      IngestCollection collection, Map<String, Value> key) {
    CollectionVersion version = collection.version();
    for (IndexDescription index : version.indexes()) {
      List<String> fields =
          index.fields().stream()
              .limit(key.size())
              .map(IndexDescription.IndexedField::name)
              .toList();
      if (fields.containsAll(key.keySet())) {
        List<Value> values = fields.stream().map(key::get).toList();
        return byKey(collection, key.keySet(), snapshot.byIndex(version, index, values));
      }
    }
    if (version.policy() != null) {
      return Map.of(); // A scan would skip any number of documents that the caller may not read.
    }
    return scans.computeIfAbsent(
        new Scan(version.name(), key.keySet()),
        scan -> byKey(collection, scan.keyFields(), snapshot.scan(version, null, false)));
  }

  private static Map<Map<String, Value>, DocId> byKey(
      IngestCollection collection, Set<String> keyFields, DocumentCursor cursor) {
    Map<Map<String, Value>, DocId> docIds = new HashMap<>();
    try (cursor) {
      long bytes = 0;
      for (int read = 0; read < DOCUMENTS_MAX && bytes < BYTES_MAX; read++) {
        StoredDocument document = cursor.next();
        if (document == null) {
          break;
        }
        bytes += document.sizeBytes();
        docIds.put(keyOf(collection, document, keyFields), document.docId());
      }
    }
    return docIds;
  }

  private static Map<String, Value> keyOf(
      IngestCollection collection, StoredDocument document, Set<String> keyFields) {
    Map<String, Value> key = new HashMap<>();
    keyFields.forEach(field -> key.put(field, document.value(collection.position(field))));
    return key;
  }
}
