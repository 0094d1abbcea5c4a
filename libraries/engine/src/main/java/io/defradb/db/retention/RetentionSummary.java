package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedFloors;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.schema.CollectionVersion;
import java.util.Set;

/**
 * The state of a collection's retention that is known without a scan and without the keepers.
 *
 * @param fullCause why writes are rejected; empty if they are accepted
 * @param alarm the entries of the account about evicted documents that no keeper has; empty if
 *     there are none
 * @param awaitedKeeper why nothing is removed until a further keeper is named; may be empty
 * @param roomPercent the estimated share of the size limit that is free, or can be freed without a
 *     keeper; 100 without a limit
 */
public record RetentionSummary(
    String collection,
    long evictedDocuments,
    long cutCommits,
    long droppedDocuments,
    String fullCause,
    String alarm,
    String awaitedKeeper,
    int roomPercent) {
  static RetentionSummary read(
      RetentionContext context,
      Transaction transaction,
      CollectionVersion collection,
      RetentionPolicy policy,
      CollectionSizes sizes) {
    var records = new RetentionRecords(transaction, collection);
    return new RetentionSummary(
        collection.name(),
        records.get(Figure.EVICTED_DOCUMENTS),
        records.get(Figure.CUT_COMMITS),
        records.get(Figure.DROPPED_DOCUMENTS),
        context.database().sizeLimits().cause(collection.collectionId()),
        String.join(" ", EvictionAudit.findings(transaction, collection)),
        records.awaitedKeeper(),
        roomPercent(transaction, collection, policy, sizes));
  }

  private static int roomPercent(
      Transaction transaction,
      CollectionVersion collection,
      RetentionPolicy policy,
      CollectionSizes sizes) {
    if (policy.maxBytes() == 0) {
      return 100;
    }
    var records = new RetentionRecords(transaction, collection);
    long floor = FeedFloors.of(transaction, Set.of(collection.name()));
    double promised =
        (double) records.promises(policy, collection).countAfter(floor)
            / Math.max(1, transaction.log().newestSeq() - floor);
    long markers =
        CollectionSizes.withReserve(
            (records.get(Figure.EXPIRING_MARKERS) + records.get(Figure.LASTING_MARKERS))
                * Eviction.UNIT_BYTES);
    long size = sizes.get(collection);
    double removable = sizes.isStuck(collection) ? 0 : promised * Math.max(0, size - markers);
    return (int) Math.clamp(100 - 100 * (size - removable) / policy.maxBytes(), 0, 100);
  }
}
