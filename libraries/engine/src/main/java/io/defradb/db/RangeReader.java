package io.defradb.db;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads all documents of a {@link ValueRange}, each once. It may also return documents outside the
 * range. Not thread-safe.
 */
public interface RangeReader {
  /** A size that cannot be estimated. */
  long UNKNOWN = Long.MAX_VALUE;

  /** Estimates the number of documents in the range. */
  long size();

  /** Estimates the number of documents in the collection. */
  long collectionSize();

  /** Returns the documents sorted by DocID, or {@code null} if a scan is faster. */
  @Nullable DocumentCursor byDocId();

  /**
   * Returns the documents in the order of the range, or {@code null} if the caller must sort them.
   *
   * @param descending the directions of one or more fields that follow those with a required value;
   *     the DocID counts as the last field
   */
  @Nullable Groups inOrder(List<Boolean> descending);

  /**
   * Iterates over groups of documents. Each group sorts strictly after the one before it, has no
   * order inside, and can be empty.
   */
  interface Groups extends AutoCloseable {
    /** Moves to the next group, after the current one was read fully. Returns false at the end. */
    boolean nextGroup();

    /** Returns the next document, or {@code null} at the end of the group. */
    @Nullable StoredDocument next();

    /** Returns the number of documents that were looked up singly, including hidden ones. */
    long lookups();

    @Override
    void close();
  }
}
