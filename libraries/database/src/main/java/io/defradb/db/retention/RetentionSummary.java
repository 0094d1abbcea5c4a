package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionRecords;
import io.defradb.db.policy.RetentionRecords.Figure;
import io.defradb.schema.CollectionVersion;

/**
 * The state of a collection's retention that is known without a scan and without the keepers.
 *
 * @param fullCause why writes are rejected; empty if they are accepted
 * @param alarm why removed documents may be lost; empty if nothing is known
 */
public record RetentionSummary(
    String collection,
    long evictedDocuments,
    long cutCommits,
    long droppedDocuments,
    String fullCause,
    String alarm) {
  static RetentionSummary read(
      RetentionContext context, Transaction transaction, CollectionVersion collection) {
    var records = new RetentionRecords(transaction, collection);
    return new RetentionSummary(
        collection.name(),
        records.get(Figure.EVICTED_DOCUMENTS),
        records.get(Figure.CUT_COMMITS),
        records.get(Figure.DROPPED_DOCUMENTS),
        context.database().sizeLimits().cause(collection.collectionId()),
        records.alarm());
  }
}
