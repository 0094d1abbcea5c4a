package io.defradb.db.backup;

import io.defradb.db.backup.ImportedDocuments.Imported;
import io.defradb.document.DocId;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Maps between the exported and the new IDs of documents that get another ID when a JSON backup is
 * imported. These documents were changed after their creation, and an import derives the DocID from
 * the current values. Not thread-safe.
 */
final class ChangedDocuments implements AutoCloseable {
  private final DocIdMap byNewId = new DocIdMap();
  private final DocIdMap byFormerId = new DocIdMap();

  void add(DocId newId, DocId formerId) throws IOException {
    var document = new Imported(newId, formerId);
    byNewId.add(newId, document);
    byFormerId.add(formerId, document);
  }

  /**
   * Returns the DocID on the exporting node of the document that gets {@code newId}, or null if it
   * was not changed.
   */
  @Nullable DocId formerId(DocId newId) throws IOException {
    Imported found = byNewId.find(newId);
    return found == null ? null : found.formerId();
  }

  /** Returns the DocID that an import gives the document, or null if it was not changed. */
  @Nullable DocId newId(DocId formerId) throws IOException {
    Imported found = byFormerId.find(formerId);
    return found == null ? null : found.docId();
  }

  @Override
  public void close() throws IOException {
    try (byNewId) {
      byFormerId.close();
    }
  }
}
