package io.defradb.replication.gate.digest;

import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds the evicted documents to a scan of heads, so that an eviction changes no digest. Not
 * thread-safe.
 */
final class EvictedHeads {
  private final Markers decoder;
  private final Cursor markers;
  private final Predicate<ChainHeads> visitor;
  private @Nullable DocId next;
  private boolean isWanted = true;

  private EvictedHeads(Markers decoder, Cursor markers, Predicate<ChainHeads> visitor) {
    this.decoder = decoder;
    this.markers = markers;
    this.visitor = visitor;
    advance();
  }

  /**
   * Passes the stored and the evicted documents of a range to {@code visitor}, in order, until it
   * returns false.
   */
  static void scan(
      Transaction transaction,
      CollectionVersion collection,
      DocIdRange range,
      Predicate<ChainHeads> visitor) {
    try (Cursor markers =
        transaction.markers().evictions(collection.collectionId(), range.from(), range.to())) {
      var merged = new EvictedHeads(transaction.markers(), markers, visitor);
      transaction.commits().scanHeads(collection, range.from(), range.to(), merged::visit);
      merged.visitBefore(null);
    }
  }

  private boolean visit(DocId docId, List<Cid> heads) {
    visitBefore(docId);
    if (docId.equals(next)) { // a part of its history has returned
      advance();
    }
    isWanted = isWanted && visitor.test(new ChainHeads(docId, heads));
    return isWanted;
  }

  private void visitBefore(@Nullable DocId end) {
    for (DocId docId = next;
        isWanted && docId != null && (end == null || docId.compareTo(end) < 0);
        docId = next) {
      List<Cid> heads = decoder.decode(markers.value()).heads();
      isWanted = heads.isEmpty() || visitor.test(new ChainHeads(docId, heads));
      advance();
    }
  }

  private void advance() {
    next = markers.next() ? DocumentKey.docId(markers.key()) : null;
  }
}
