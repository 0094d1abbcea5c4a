package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.schema.CollectionVersion;

/**
 * The state of a collection's retention that is known without a scan and without the keepers.
 *
 * @param fullCause why writes are rejected; empty if they are accepted
 * @param alarm the entries of the account about evicted documents that no keeper has; empty if
 *     there are none
 * @param awaitedKeeper why nothing is removed until a further keeper is named; may be empty
 */
public record RetentionSummary(
    String collection,
    long evictedDocuments,
    long cutCommits,
    long droppedDocuments,
    String fullCause,
    String alarm,
    String awaitedKeeper) {
  static RetentionSummary read(
      RetentionContext context, Transaction transaction, CollectionVersion collection) {
    var records = new RetentionRecords(transaction, collection);
    return new RetentionSummary(
        collection.name(),
        records.get(Figure.EVICTED_DOCUMENTS),
        records.get(Figure.CUT_COMMITS),
        records.get(Figure.DROPPED_DOCUMENTS),
        context.database().sizeLimits().cause(collection.collectionId()),
        String.join(" ", EvictionAudit.findings(transaction, collection)),
        records.awaitedKeeper());
  }
}
