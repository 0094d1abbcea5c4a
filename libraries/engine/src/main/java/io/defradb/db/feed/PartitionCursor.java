package io.defradb.db.feed;

import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.Slice;
import io.defradb.db.Slices;
import io.defradb.db.StoredDocument;
import io.defradb.document.DocId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the active documents of a partition by DocID, a page at a time. It may also return others.
 */
final class PartitionCursor implements DocumentCursor {
  private static final int PAGE = 1024;

  private final Slices slices;
  private final DocumentReader documents;
  private final Slice.Partition partition;
  private final Deque<DocId> page = new ArrayDeque<>();
  private DocId last;
  private boolean isMore = true;

  /** {@code after} is null for the first document. */
  PartitionCursor(
      Slices slices, DocumentReader documents, Slice.Partition partition, @Nullable DocId after) {
    this.slices = slices;
    this.documents = documents;
    this.partition = partition;
    this.last = after == null ? new DocId("") : after;
  }

  @Override
  public @Nullable StoredDocument next() {
    StoredDocument document = null;
    while (document == null && hasDocId()) {
      last = page.remove();
      document = documents.get(partition.collection(), last, false).orElse(null);
    }
    return document;
  }

  private boolean hasDocId() {
    if (page.isEmpty() && isMore) {
      slices.scanHeads(
          partition.collection(),
          List.of(partition),
          last,
          null,
          (docId, heads) -> docId.compareTo(last) <= 0 || (page.add(docId) && page.size() < PAGE));
      isMore = page.size() == PAGE;
    }
    return !page.isEmpty();
  }

  @Override
  public void close() {}
}
