package io.defradb.replication.job.restore;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.document.DocId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Problem;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/**
 * Records in the account the writes of a device that have lost at a hub against commits which the
 * device does not receive. In a collection that flows down, the winning commit arrives, and the
 * next write wins. So only collections that the device may not read are concerned.
 */
final class OneWayLosses {
  private OneWayLosses() {}

  /** Adds the documents for which a hub reports a lost write. Returns whether there are any. */
  static boolean record(Database database, FlowSettings flows, List<Problem> reported) {
    List<Problem> lost =
        database.read(transaction ->
            reported.stream()
                .filter(it ->
                    transaction
                        .catalog()
                        .activeByName(it.collection())
                        .filter(flows::onlySends)
                        .isPresent())
                .toList());
    if (!lost.isEmpty()) {
      ConflictRetry.OWN.commit(
          database, transaction -> lost.forEach(it -> record(transaction, it)));
    }
    return !lost.isEmpty();
  }

  private static void record(Transaction transaction, Problem problem) {
    var account = new NoticeStore(transaction);
    var docId = new DocId(problem.docId());
    List<DocId> named = account.named(Notice.REPLACED_DEVICE, problem.collection());
    if (!named.contains(docId) && named.size() < NoticeStore.NAMED_MAX) {
      account.add(Notice.REPLACED_DEVICE, problem.collection(), List.of(docId));
    }
  }

  /** Removes documents whose earlier commits have arrived after all. */
  static void resolve(Database database, CollectionVersion collection, List<DocId> docIds) {
    if (!docIds.isEmpty()) {
      ConflictRetry.OWN.commit(
          database,
          transaction ->
              new NoticeStore(transaction)
                  .resolve(Notice.REPLACED_DEVICE, collection.name(), docIds));
    }
  }
}
