package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.marker.DocumentMarkers;
import io.defradb.db.marker.Eviction;
import io.defradb.db.marker.MarkerIndex;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionRecords;
import io.defradb.db.policy.RetentionRecords.Figure;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Deletes the oldest markers of evicted documents, so that their size is bounded. All numbers of
 * markers are {@linkplain Eviction#units units}, so a large marker counts several times.
 */
record MarkerExpiry(RetentionContext context, CollectionVersion collection) {
  private static final long MARKERS_MAX = 200_000;

  /** The markers that can expire take at most this share of a size limit. */
  private static final double SIZE_SHARE = 0.05;

  private static final int SUBSCRIBED_FACTOR = 5;
  private static final int PAGE = 10_000;

  /**
   * Deletes a quarter of the markers if there are too many, and returns their number.
   *
   * @param isCounted whether the stored number of markers applies to this policy
   */
  long run(RetentionPolicy policy, boolean isCounted) {
    long max;
    int shortId;
    try (Transaction transaction = context.database().begin(true)) {
      max = max(policy.maxBytes(), context.peers().subscribes(transaction, collection));
      if (isCounted
          && new RetentionRecords(transaction, collection).get(Figure.EXPIRING_MARKERS) <= max) {
        return 0;
      }
      shortId = transaction.catalog().shortId(collection.collectionId());
    }
    var kept = new PriorityQueue<Long>();
    var count = new AtomicLong();
    scan(
        shortId,
        (docId, marker) -> {
          if (canExpire(marker, policy)) {
            count.addAndGet(marker.units());
            kept.addAll(Collections.nCopies(marker.units(), marker.seq()));
            while (kept.size() > max * 3 / 4) {
              kept.remove();
            }
          }
        });
    if (count.get() <= max) {
      return deletePage(List.of(), marker -> false, count.get()); // corrects the stored number
    }
    long oldestKept = kept.isEmpty() ? 0 : kept.element();
    return delete(
        shortId, marker -> canExpire(marker, policy) && marker.seq() < oldestKept, kept.size());
  }

  /** A subscriber keeps more markers, because each comparison lists all documents without one. */
  private static long max(long maxBytes, boolean isSubscribed) {
    if (maxBytes == 0) {
      return isSubscribed ? SUBSCRIBED_FACTOR * MARKERS_MAX : MARKERS_MAX;
    }
    return (isSubscribed ? SUBSCRIBED_FACTOR : 1)
        * Math.min(MARKERS_MAX, (long) (maxBytes * SIZE_SHARE) / Eviction.UNIT_BYTES);
  }

  private static boolean canExpire(Eviction marker, RetentionPolicy policy) {
    return (!marker.isPermanent() || policy.options().contains(RetentionPolicy.Option.WRITE_ONCE))
        && marker.state() == Eviction.State.EVICTED;
  }

  /**
   * Deletes markers, and returns their number. {@code remaining} is the number of the other markers
   * that can expire.
   */
  long delete(int shortId, Predicate<Eviction> isExpired, long remaining) {
    List<DocId> page = new ArrayList<>();
    var deleted = new AtomicLong();
    scan(
        shortId,
        (docId, marker) -> {
          if (isExpired.test(marker) && page.add(docId) && page.size() == PAGE) {
            deleted.addAndGet(deletePage(page, isExpired, remaining));
            page.clear();
          }
        });
    return deleted.get() + deletePage(page, isExpired, remaining);
  }

  private int deletePage(List<DocId> page, Predicate<Eviction> isExpired, long remaining) {
    return context
        .database()
        .remove(
            removal -> {
              var records = new RetentionRecords(removal.transaction(), collection);
              long until = records.get(Figure.UNMARKED_UNTIL);
              int deleted = 0;
              for (DocId docId : page) {
                DocumentMarkers markers =
                    removal.transaction().markers().of(collection.collectionId(), docId);
                Eviction marker = markers.eviction();
                if (marker != null && isExpired.test(marker)) {
                  markers.delete(MarkerIndex.EVICTION);
                  deleted += marker.units();
                  until = Math.max(until, marker.epochSecond());
                  removal.noteDigestChange();
                }
              }
              records.set(Figure.UNMARKED_UNTIL, until);
              records.set(Figure.EXPIRING_MARKERS, remaining);
              return deleted;
            });
  }

  private void scan(int shortId, BiConsumer<DocId, Eviction> visitor) {
    try (Snapshot snapshot = context.store().snapshot();
        Cursor markers =
            snapshot.cursor(ColumnFamilies.INDEX, MarkerIndex.EVICTION.range(shortId), false)) {
      while (markers.next()) {
        context.check().run();
        visitor.accept(
            DocumentKey.docId(markers.key()), Eviction.decode(markers.value(), snapshot.mask()));
      }
    }
  }
}
