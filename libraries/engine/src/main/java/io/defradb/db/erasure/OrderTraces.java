package io.defradb.db.erasure;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records how the documents of an order have reached a node, before they are erased.
 *
 * @param documents the documents that this node has had or may have had, and for its own order all
 * @param hasOthers whether the order also names documents that this node cannot have had
 */
public record OrderTraces(String collectionId, List<DocumentTrace> documents, boolean hasOthers) {
  /**
   * Reads the traces of the documents at some positions of an order.
   *
   * @param isOwn whether this node issues the order, so that no other node may know the documents
   */
  static OrderTraces read(
      Transaction transaction, ErasureOrder order, BitSet positions, boolean isOwn) {
    String id = order.collectionId();
    Catalog catalog = transaction.catalog();
    CollectionVersion collection = catalog.activeById(id).orElse(null);
    boolean wasActive = collection == null && catalog.byVersionId(id).isPresent();
    List<DocumentTrace> documents = new ArrayList<>();
    for (DocId docId : order.select(positions)) {
      Optional<DocumentTrace> trace =
          collection == null
              ? Optional.empty()
              : DocumentTrace.read(transaction, collection, docId);
      if (trace.isPresent() || isOwn || wasActive) {
        documents.add(trace.orElseGet(() -> DocumentTrace.unknown(docId)));
      }
    }
    return new OrderTraces(id, documents, documents.size() < positions.cardinality());
  }

  /** Returns traces by which the documents at some positions may have been anywhere. */
  static OrderTraces unknown(ErasureOrder order, BitSet positions) {
    return new OrderTraces(
        order.collectionId(),
        order.select(positions).stream().map(DocumentTrace::unknown).toList(),
        false);
  }

  /** Returns the log entry before which this node had none of the documents. */
  public long firstSeq() {
    return documents.stream().mapToLong(DocumentTrace::firstSeq).min().orElse(Long.MAX_VALUE);
  }

  /** Returns the IDs of the peers that have delivered commits of the documents. */
  public Set<String> senders() {
    Set<String> senders = new TreeSet<>();
    documents.forEach(document -> senders.addAll(document.senders()));
    return senders;
  }
}
