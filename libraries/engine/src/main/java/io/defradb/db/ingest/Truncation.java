package io.defradb.db.ingest;

import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.DocumentWriter;
import io.defradb.db.StoredDocument;
import io.defradb.db.ingest.IngestResult.Outcome;
import io.defradb.db.ingest.IngestResult.Status;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes the documents of a collection whose table was truncated, in steps of a bounded size. They
 * are ordinary deletes, so peers and change events follow.
 */
record Truncation(
    DocumentReader documents, DocumentWriter writer, Markers markers, KeyChanges keyChanges) {
  private static final int DOCUMENTS_MAX = 500;
  private static final long BYTES_MAX = 4 << 20;

  /** Deletes the next documents. */
  Outcome step(IngestOperation operation, IngestCollection collection, IngestOperation.All all) {
    String after = all.afterDocId();
    if (after == null && markers.hasEvicted(collection.version().collectionId())) {
      throw new DefraException(
          ErrorCode.DOCUMENT_EVICTED,
          "a truncate would miss the documents that this node has evicted: write to a node that keeps them",
          "Collection",
          collection.version().name());
    }
    List<DocId> docIds = new ArrayList<>();
    StoredDocument next;
    try (DocumentCursor cursor =
        documents.scan(collection.version(), after == null ? null : new DocId(after), false)) {
      long bytes = 0;
      next = cursor.next();
      while (next != null && docIds.size() < DOCUMENTS_MAX && bytes < BYTES_MAX) {
        docIds.add(next.docId());
        bytes += next.sizeBytes();
        next = cursor.next();
      }
    }
    for (DocId docId : docIds) {
      writer.delete(collection.version(), docId);
      keyChanges.recordPosition(collection, docId, operation.row().keyChange().position());
    }
    return next == null
        ? new Outcome(operation.offset(), Status.TRUNCATED, null)
        : new Outcome(operation.offset(), Status.TRUNCATING, docIds.getLast());
  }
}
