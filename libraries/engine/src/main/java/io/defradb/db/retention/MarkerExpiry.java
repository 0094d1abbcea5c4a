package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.db.retention.removal.Removal;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Deletes the oldest markers of evicted documents, so that their size is bounded. All numbers of
 * markers are {@linkplain Eviction#units units}, so a large marker counts several times.
 */
record MarkerExpiry(RetentionContext context, CollectionVersion collection) {
  private static final long MARKERS_MAX = 200_000;
  private static final long LASTING_MAX = 1_000_000;

  /** The passing markers take at most this share of a size limit. */
  private static final double SIZE_SHARE = 0.05;

  private static final double LASTING_SIZE_SHARE = 0.25;
  private static final int SUBSCRIBED_FACTOR = 5;
  private static final int PAGE = 10_000;

  /** The markers that share a bound. */
  enum Kind {
    PASSING(Figure.EXPIRING_MARKERS),
    LASTING(Figure.LASTING_MARKERS);

    private final Figure count;

    Kind(Figure count) {
      this.count = count;
    }

    /**
     * Returns whether a marker is of this kind. A node without a keeper needs the marker of a
     * document that peers have changed repeatedly, because they can repeat an outdated state.
     */
    boolean includes(Eviction marker, RetentionPolicy policy) {
      boolean isLasting =
          marker.isLasting() && !policy.options().contains(RetentionPolicy.Option.WRITE_ONCE);
      return this == PASSING
          ? !isLasting
          : isLasting && (!policy.keepers().isEmpty() || marker.ancestors().size() <= 1);
    }

    /**
     * Returns whether a marker outlasts others, as long as such markers take at most half of the
     * bound. A document that has changed is likely to be written again, unlike a keyed reading. The
     * marker of an own write is the only evidence of its loss, so received documents must not
     * displace it.
     */
    private boolean favors(Eviction marker) {
      return this == LASTING
          ? !marker.ancestors().isEmpty()
          : marker.author() == Eviction.Author.THIS_NODE;
    }

    /** A subscriber keeps more markers, because each comparison lists all documents without one. */
    private long max(long maxBytes, boolean isSubscribed) {
      return this == LASTING
          ? max(maxBytes, LASTING_SIZE_SHARE, LASTING_MAX)
          : (isSubscribed ? SUBSCRIBED_FACTOR : 1) * max(maxBytes, SIZE_SHARE, MARKERS_MAX);
    }

    private static long max(long maxBytes, double share, long max) {
      return maxBytes == 0 ? max : Math.min(max, (long) (maxBytes * share) / Eviction.UNIT_BYTES);
    }
  }

  /**
   * Deletes a quarter of the markers of each kind that has too many, and returns their number.
   *
   * @param isCounted whether the stored numbers of markers apply to this policy
   */
  long run(RetentionPolicy policy, boolean isCounted) {
    return run(Kind.PASSING, policy, isCounted) + run(Kind.LASTING, policy, isCounted);
  }

  private long run(Kind kind, RetentionPolicy policy, boolean isCounted) {
    long max;
    int shortId;
    try (Transaction transaction = context.database().begin(true)) {
      max = kind.max(policy.maxBytes(), context.peers().subscribes(transaction, collection));
      if (isCounted && new RetentionRecords(transaction, collection).get(kind.count) <= max) {
        return 0;
      }
      shortId = transaction.catalog().shortId(collection.collectionId());
    }
    LongStream.Builder ordinary = LongStream.builder();
    LongStream.Builder preferred = LongStream.builder();
    Predicate<Eviction> canExpire =
        marker -> marker.state() == Eviction.State.EVICTED && kind.includes(marker, policy);
    scan(
        shortId,
        (docId, marker) -> {
          for (int i = canExpire.test(marker) ? marker.units() : 0; i > 0; i--) {
            (kind.favors(marker) ? preferred : ordinary).add(marker.seq());
          }
        });
    long[] favored = preferred.build().sorted().toArray();
    long[] others = ordinary.build().sorted().toArray();
    if (favored.length + others.length <= max) {
      setCount(kind, favored.length + others.length);
      return 0;
    }
    long kept = max * 3 / 4;
    long keptFavored = Math.min(favored.length, Math.max(max / 2, kept - others.length));
    long favoredUpTo = newestExpired(favored, keptFavored);
    long othersUpTo = newestExpired(others, kept - keptFavored);
    long deleted =
        delete(
            shortId,
            canExpire.and(it -> it.seq() <= (kind.favors(it) ? favoredUpTo : othersUpTo)),
            (removal, page, epochSecond) -> noteExpiry(kind, policy, removal, page, epochSecond));
    setCount(kind, kept);
    return deleted;
  }

  /** Returns the greatest of the sorted numbers that are not kept; -1 if all are kept. */
  private static long newestExpired(long[] seqs, long kept) {
    return kept >= seqs.length ? -1 : seqs[(int) (seqs.length - kept - 1)];
  }

  /**
   * A document's key must outlast its marker, because a keeper may not send the key back. The owner
   * of a document that may be written again stays, so that nobody else can create its key.
   */
  private void noteExpiry(
      Kind kind, RetentionPolicy policy, Removal removal, Set<DocId> page, long epochSecond) {
    removal.deleteKeys(page);
    if (kind == Kind.LASTING) {
      new RetentionRecords(removal.transaction(), collection)
          .raise(Figure.LASTING_EXPIRED_UNTIL, epochSecond);
    } else if (context.peers().keepRights(policy)) {
      removal.deleteRights(collection, page);
    }
  }

  /** Deletes the markers of a truncated collection, except those that wait for a sweep. */
  void deleteAll(int shortId) {
    delete(
        shortId, marker -> marker.state() != Eviction.State.CLEARING, (removal, page, time) -> {});
    Stream.of(Kind.values()).forEach(kind -> setCount(kind, 0));
  }

  private void setCount(Kind kind, long count) {
    context
        .database()
        .remove(removal -> {
          new RetentionRecords(removal.transaction(), collection).set(kind.count, count);
          return true;
        });
  }

  /** Takes part in the deletion of some markers, the newest of which has a time. */
  private interface PageListener {
    void deleted(Removal removal, Set<DocId> page, long epochSecond);
  }

  private long delete(int shortId, Predicate<Eviction> isExpired, PageListener listener) {
    List<DocId> page = new ArrayList<>();
    var deleted = new AtomicLong();
    scan(
        shortId,
        (docId, marker) -> {
          if (isExpired.test(marker) && page.add(docId) && page.size() == PAGE) {
            deleted.addAndGet(deletePage(page, isExpired, listener));
            page.clear();
          }
        });
    return deleted.get() + deletePage(page, isExpired, listener);
  }

  private int deletePage(List<DocId> page, Predicate<Eviction> isExpired, PageListener listener) {
    return context
        .database()
        .remove(removal -> {
          Set<DocId> expired = new HashSet<>();
          long until = 0;
          long seq = 0;
          int deleted = 0;
          for (DocId docId : page) {
            DocumentMarkers markers =
                removal.transaction().markers().of(collection.collectionId(), docId);
            Eviction marker = markers.eviction();
            if (marker != null && isExpired.test(marker)) {
              markers.delete(MarkerIndex.EVICTION);
              expired.add(docId);
              deleted += marker.units();
              until = Math.max(until, marker.epochSecond());
              seq = Math.max(seq, marker.seq());
            }
          }
          if (deleted > 0) {
            removal.noteDigestChange();
            var records = new RetentionRecords(removal.transaction(), collection);
            records.raise(Figure.UNMARKED_UNTIL, until);
            records.raise(Figure.UNMARKED_SEQ, seq);
            listener.deleted(removal, expired, until);
          }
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
