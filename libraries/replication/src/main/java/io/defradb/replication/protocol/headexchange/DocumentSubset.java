package io.defradb.replication.protocol.headexchange;

import io.defradb.document.DocId;
import io.defradb.replication.gate.digest.DocIdRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Selects which documents of a collection are reconciled with a peer: all, a set of document IDs,
 * or none. Immutable.
 */
public final class DocumentSubset {
  public static final DocumentSubset ALL = new DocumentSubset(null);

  /** Selects all documents of the ranges in which this node has any. */
  public static final DocumentSubset OWN = new DocumentSubset(null);

  /**
   * Selects this node's documents for a check, which names those of a small differing range to the
   * peer. They are reported without the peer's heads, even if some of them are equal.
   */
  public static final DocumentSubset NAMED = new DocumentSubset(null);

  /** Number of selected documents up to which a range is replaced by one range for each. */
  private static final int SINGLE_MAX = 8;

  /** {@code null} = all. */
  private final @Nullable NavigableSet<DocId> documents;

  private DocumentSubset(@Nullable NavigableSet<DocId> documents) {
    this.documents = documents;
  }

  public static DocumentSubset of(Collection<DocId> documents) {
    return new DocumentSubset(new TreeSet<>(documents));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the constants differ only in their identity
  public boolean equals(@Nullable Object other) {
    return this == other
        || other instanceof DocumentSubset that
            && documents != null
            && documents.equals(that.documents);
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(documents);
  }

  public boolean isEmpty() {
    return documents != null && documents.isEmpty();
  }

  public boolean contains(DocId docId) {
    return documents == null || documents.contains(docId);
  }

  /** Returns whether a range contains selected documents, so that it is worth comparing. */
  boolean isIn(DocIdRange range) {
    if (documents == null) {
      return true;
    }
    DocId first = documents.ceiling(range.from());
    return first != null && range.contains(first);
  }

  /**
   * Returns the ranges to compare instead of one in which there are selected documents: one for
   * each of them if they are few, so that documents between them are left out.
   */
  List<DocIdRange> narrow(DocIdRange range) {
    if (documents == null) {
      return List.of(range);
    }
    List<DocIdRange> single = new ArrayList<>();
    for (DocId next : documents.tailSet(range.from(), true)) {
      if (!range.contains(next)) {
        break;
      }
      if (single.size() == SINGLE_MAX) {
        return List.of(range);
      }
      single.add(DocIdRange.of(next));
    }
    return single;
  }
}
