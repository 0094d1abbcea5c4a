package io.defradb.db.ingest;

import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.identity.KeyFinder.Found;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Finds the unchanged values that a record omits in the former document of its row. */
record OmittedValues(DocumentReader documents, DocumentFinder finder, KeyChanges keyChanges) {
  /** Returns the row's document that an earlier operation has deleted. */
  Optional<StoredDocument> deletedDocument(
      IngestCollection collection,
      Map<String, Value> formerKey,
      Map<String, Value> key,
      long position,
      NumericKeys.Match match) {
    Found found = match.found();
    if (formerKey.equals(key)) {
      return found.live() == null
          ? finder
              .predecessor(collection, match.key(), found)
              .filter(deleted -> !keyChanges.isDeletedBefore(collection, deleted.docId(), position))
          : Optional.empty();
    }
    return keyChanges
        .claim(collection, formerKey, key, position, found.docId())
        .flatMap(docId -> documents.get(collection.version(), docId, true));
  }

  /** Returns the values that a record omits and a new document needs. */
  static Map<String, Value> of(
      IngestCollection collection, SourceRow row, Optional<StoredDocument> former) {
    Map<String, Value> values = new HashMap<>();
    for (String name : row.unchanged()) {
      StoredDocument source = former.orElseThrow(() -> valuesUnknown(row));
      if (collection.kinds().kindOf(name) != null && !collection.field(name).crdt().isCounter()) {
        if (source.isHidden(collection.position(name))) {
          throw new DefraException(
              ErrorCode.FORBIDDEN,
              "not authorized to read a field that the record omits",
              "Field",
              name);
        }
        values.put(name, source.value(collection.position(name)));
      }
    }
    return values;
  }

  /**
   * Rejects a key change onto an existing document with other omitted values. That document may be
   * left from a truncated table, or the record may be repeated, so neither value is certain.
   */
  static void requireEqual(
      IngestCollection collection,
      SourceRow row,
      Optional<StoredDocument> former,
      StoredDocument existing) {
    of(collection, row, former)
        .forEach((name, value) -> {
          if (!value.equals(existing.value(collection.position(name)))) {
            throw valuesUnknown(row);
          }
        });
  }

  private static DefraException valuesUnknown(SourceRow row) {
    return new DefraException(
        ErrorCode.DOCUMENT_NOT_FOUND,
        "the record omits unchanged values, and no earlier document of its row provides them: send"
            + " the row again by a snapshot, and give its table REPLICA IDENTITY FULL; a changed"
            + " key needs the sink's delete.enabled=true",
        "Fields",
        new TreeSet<>(row.unchanged()));
  }
}
