package io.defradb.replication.job.replicator;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The next documents of a collection. They stand for all that follow, because DocIDs are
 * distributed evenly.
 *
 * @param weight the number of documents for which each one stands
 */
record DocumentSample(List<DocId> docIds, double weight) {
  private static final String ID_PREFIX = "bae-";
  private static final double ID_RANGE = 0x1p32;

  /** Reads at most {@code max} documents from {@code last} on; empty = from the first. */
  static DocumentSample after(Transaction transaction, String collectionId, String last, int max) {
    DocId from = last.isEmpty() ? ChainHeads.COLLECTION : new DocId(last);
    List<DocId> sample = new ArrayList<>();
    CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
    if (collection != null) {
      transaction
          .commits()
          .scanHeads(
              collection, from, null, (docId, heads) -> sample.add(docId) && sample.size() < max);
    }
    return new DocumentSample(
        sample,
        sample.size() < max
            ? 1
            : (ID_RANGE - position(from)) / (position(sample.get(max - 1)) - position(from) + 1));
  }

  DocumentSample filter(Predicate<DocId> isKept) {
    return new DocumentSample(docIds.stream().filter(isKept).toList(), weight);
  }

  /** Returns the number of documents for which the sample stands. */
  long estimate() {
    return Math.round(docIds.size() * weight);
  }

  private static long position(DocId docId) {
    return Long.parseLong(docId.text(), ID_PREFIX.length(), ID_PREFIX.length() + 8, 16);
  }
}
