package io.defradb.db.retention;

import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSource;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.marker.StoredMarker;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.db.retention.reclaim.PagedRemoval;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Deletes the older fingerprints of cut blocks, so that their size is bounded. The horizon of each
 * document then covers these blocks, so none of them can be applied again.
 */
record FingerprintExpiry(RetentionContext context, CollectionVersion collection) {
  /** The estimated bytes of a fingerprint. */
  static final int FINGERPRINT_BYTES = 44;

  private static final long FINGERPRINTS_MAX = 1_000_000;

  /** The fingerprints take at most this share of a size limit. */
  private static final double SIZE_SHARE = 0.1;

  /**
   * Deletes the lower half of each document's fingerprints while there are too many, and returns
   * the number of deleted fingerprints.
   *
   * @param isCounted whether the stored number of fingerprints is known to be right
   */
  long run(RetentionPolicy policy, boolean isCounted) {
    long max =
        policy.maxBytes() == 0
            ? FINGERPRINTS_MAX
            : Math.min(
                FINGERPRINTS_MAX, (long) (policy.maxBytes() * SIZE_SHARE) / FINGERPRINT_BYTES);
    KeyRange all;
    try (Transaction transaction = context.database().begin(true)) {
      if (isCounted
          && new RetentionRecords(transaction, collection).get(Figure.FINGERPRINTS) <= max) {
        return 0;
      }
      all = MarkerIndex.FINGERPRINT.range(transaction.catalog().shortId(collection.collectionId()));
    }
    long count = scan(all, (docId, heights) -> {});
    long remaining = count;
    for (long before = Long.MAX_VALUE; remaining > max && remaining < before; ) {
      before = remaining;
      scan(all, (docId, heights) -> expire(docId, (heights.getMin() + heights.getMax()) / 2));
      remaining = scan(all, (docId, heights) -> {});
    }
    long stored = remaining;
    ConflictRetry.OWN.commit(
        context.database(),
        it -> new RetentionRecords(it, collection).set(Figure.FINGERPRINTS, stored));
    return Math.max(0, count - remaining);
  }

  /** Passes the heights of each document's fingerprints to a visitor, and returns their number. */
  private long scan(KeyRange all, BiConsumer<DocId, LongSummaryStatistics> visitor) {
    long count = 0;
    try (Snapshot snapshot = context.store().snapshot();
        Cursor entries = snapshot.cursor(ColumnFamilies.INDEX, all, false)) {
      boolean hasNext = entries.next();
      while (hasNext) {
        DocId docId = StoredMarker.docId(entries.key());
        var heights = new LongSummaryStatistics();
        for (;
            hasNext && StoredMarker.docId(entries.key()).equals(docId);
            hasNext = entries.next()) {
          context.check().run();
          heights.accept(new ByteSource(entries.value()).varint());
        }
        count += heights.getCount();
        visitor.accept(docId, heights);
      }
    }
    return count;
  }

  private void expire(DocId docId, long heightMax) {
    KeyRange range =
        context
            .database()
            .remove(removal -> raiseHorizon(removal.transaction(), docId, heightMax))
            .orElse(null);
    if (range == null) {
      return;
    }
    new PagedRemoval(context.database(), context.store(), context.check())
        .delete(
            ColumnFamilies.INDEX, range, it -> new ByteSource(it.value()).varint() <= heightMax);
  }

  /** Returns the keys of the document's fingerprints; empty if a sweep is going to delete them. */
  private Optional<KeyRange> raiseHorizon(Transaction transaction, DocId docId, long heightMax) {
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
    HistoryCut cut = markers.cut();
    CommitReader commits = transaction.commits();
    CommitReader.Tip tip = commits.tip(collection, docId).orElse(null);
    if (cut == null || tip == null) {
      return Optional.empty();
    }
    // A head is never cut, and commits that follow the heads must stay above the horizon.
    Map<String, Long> heights = new HashMap<>(Map.of("", Math.min(heightMax, tip.height() - 1)));
    for (CommitReader.FieldHeads field : commits.heads(docId).orElseThrow().fields()) {
      long highest =
          field.heads().stream()
              .mapToLong(head ->
                  commits.block(head).map(it -> it.delta().priority()).orElse(Long.MAX_VALUE))
              .max()
              .orElse(Long.MAX_VALUE);
      heights.put(field.fieldName(), Math.min(heightMax, highest - 1));
    }
    markers.put(cut.withoutFingerprints(heights, tip.seq()));
    return Optional.of(markers.fingerprints());
  }
}
