package io.defradb.replication.gate.digest;

import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A half-open range of document IDs, the unit in which two nodes compare a collection to find
 * differing documents. The DocIDs are in canonical form.
 *
 * @param from the first DocID, inclusive
 * @param to the end, exclusive; {@code null} = no end
 */
public record DocIdRange(DocId from, @Nullable DocId to) {
  /** All documents of a collection and its own chain. */
  public static final DocIdRange ALL = new DocIdRange(ChainHeads.COLLECTION, null);

  /** Returns the range of one document. Throws INVALID_DOC_ID if it is not in canonical form. */
  public static DocIdRange of(DocId docId) {
    byte[] next = uuid(docId).clone();
    int last = next.length - 1;
    while (last >= 0 && ++next[last] == 0) {
      last--;
    }
    return new DocIdRange(docId, last < 0 ? null : DocumentKey.docId(next, 0));
  }

  public boolean isEmpty() {
    return to != null && from.compareTo(to) >= 0;
  }

  public boolean contains(DocId docId) {
    return docId.compareTo(from) >= 0 && (to == null || docId.compareTo(to) < 0);
  }

  /** Returns the parts with the given starts. Each ends where the next one begins. */
  public List<DocIdRange> divide(List<DocId> starts) {
    List<DocIdRange> parts = new ArrayList<>(starts.size());
    for (int i = 0; i < starts.size(); i++) {
      parts.add(new DocIdRange(starts.get(i), i + 1 < starts.size() ? starts.get(i + 1) : to));
    }
    return parts;
  }

  /** Returns the 16 bytes of a DocID. Throws INVALID_DOC_ID if it is not in canonical form. */
  public static byte[] uuid(DocId docId) {
    byte[] uuid = DocumentKey.uuid(docId);
    if (uuid == null) {
      throw new DefraException(ErrorCode.INVALID_DOC_ID, "not a canonical DocID", "DocID", docId);
    }
    return uuid;
  }

  /**
   * Returns a boundary after {@code before} and not after {@code after}. It has only the first
   * bytes of {@code after}, so a peer that receives it does not learn a DocID.
   */
  static DocId boundary(DocId before, DocId after) {
    byte[] first = uuid(after);
    int shared = Arrays.mismatch(uuid(before), first);
    return DocumentKey.docId(Arrays.copyOf(Arrays.copyOf(first, shared + 1), first.length), 0);
  }
}
