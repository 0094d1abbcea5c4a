package io.defradb.db;

import io.defradb.schema.IndexDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens ranges of one collection for one caller. It keeps what it has learned about the indexes, so
 * it is valid until the next write of its transaction. Not thread-safe.
 */
public interface CollectionRanges {
  /** The number of documents that are read faster than a better way to find them is chosen. */
  int FEW = 64;

  /**
   * Returns a reader, or {@code null} if no index can serve the range at present. A read-only
   * transaction waits for an order that is missing or far behind.
   */
  @Nullable RangeReader open(ValueRange range);

  /**
   * Returns the documents of some ranges, each once and sorted by DocID, or {@code null} if a scan
   * is faster. It may also return other documents.
   */
  @Nullable DocumentCursor union(List<RangeReader> ranges);

  /** Estimates the number of documents in the collection, including hidden documents. */
  long collectionSize();

  /** Returns a text that sorts like the document's entry among the entries of an index. */
  String position(IndexDescription index, StoredDocument document);
}
