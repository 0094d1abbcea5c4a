package io.defradb.replication.gate.digest;

import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import java.util.Comparator;
import java.util.List;

/**
 * The CIDs of the heads (newest commits) of one document's history, or of a collection's own
 * history, as nodes compare them to find differences.
 *
 * @param docId {@link #COLLECTION} for the collection's own chain
 * @param heads sorted by digest
 */
public record ChainHeads(DocId docId, List<Cid> heads) {
  /** Identifies a collection's own chain. It sorts before all documents, and no document has it. */
  public static final DocId COLLECTION = DocIds.ZERO;

  public ChainHeads {
    heads =
        heads.size() > 1
            ? heads.stream().sorted(Comparator.comparing(Cid::digest)).toList()
            : List.copyOf(heads);
  }

  public boolean isCollection() {
    return docId.equals(COLLECTION);
  }

  /** Returns the request that fetches these heads. */
  public DocumentHeads request() {
    return new DocumentHeads(
        isCollection() ? "" : docId.text(), heads.stream().map(Cid::toString).toList(), List.of());
  }

  /** Returns the share of all possible DocIDs that do not follow a stored DocID. */
  public static double shareUpTo(DocId docId) {
    return (Long.parseLong(docId.text(), "bae-".length(), "bae-00000000".length(), 16) + 1)
        / 0x1p32;
  }

  /** Rounds a DocID down to its first 32 bits, so that a position does not name a document. */
  public static DocId roundDown(DocId docId) {
    int length = "bae-00000000".length();
    return new DocId(docId.text().substring(0, length) + COLLECTION.text().substring(length));
  }
}
