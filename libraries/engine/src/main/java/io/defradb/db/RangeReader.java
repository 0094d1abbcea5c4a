package io.defradb.db;

import io.defradb.document.Value;
import java.util.List;
import java.util.function.Consumer;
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

  /** Returns the sum of the sizes of some ranges. */
  static long size(List<RangeReader> ranges) {
    long sum = 0;
    for (RangeReader range : ranges) {
      sum += Math.min(range.size(), UNKNOWN - sum);
    }
    return sum;
  }

  /** Passes the UUIDs of the documents to a consumer in any order, without reading a document. */
  void forEachUuid(Consumer<byte[]> consumer);

  /**
   * Returns the distinct values of the first fields of the range, without reading a document. They
   * can include values of hidden or changed documents.
   *
   * @return {@code null} if there are more than {@code max}, or the index does not have them
   *     exactly
   */
  default @Nullable List<List<Value>> prefixes(int fields, long max) {
    return null;
  }

  /**
   * Returns up to {@code max} distinct values of the first field without a required value, in their
   * order. They are like those of {@link #prefixes}, and end before a value that the index does not
   * have exactly.
   */
  default List<Value> firstValues(long max, boolean isDescending) {
    return List.of();
  }

  /** Returns the documents sorted by DocID, or {@code null} if the range has another order. */
  @Nullable DocumentCursor byDocId();

  /**
   * Returns the documents in the order of the range, or {@code null} if the caller must sort them.
   *
   * @param descending the directions of one or more fields that follow those with a required value;
   *     the DocID counts as the last field
   */
  default @Nullable Groups inOrder(List<Boolean> descending) {
    DocumentCursor documents = descending.getFirst() ? null : byDocId();
    return documents == null ? null : Groups.of(documents, true);
  }

  /**
   * Iterates over groups of documents. Each group sorts strictly after the one before it, has no
   * order inside, and can be empty.
   */
  interface Groups extends AutoCloseable {
    /** Returns a group for each document of a sorted cursor, or else one group for all. */
    static Groups of(DocumentCursor cursor, boolean isSorted) {
      return new Groups() {
        private @Nullable StoredDocument member;

        @Override
        public boolean nextGroup() {
          member = cursor.next();
          return member != null;
        }

        @Override
        public @Nullable StoredDocument next() {
          StoredDocument next = member;
          member = isSorted ? null : cursor.next();
          return next;
        }

        @Override
        public long lookups() {
          return 0;
        }

        @Override
        public void close() {
          cursor.close();
        }
      };
    }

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
