package io.defradb.replication.service.sync;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.UnseenConflicts;
import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/** Shows the conflicts that the application has not seen in the status of its sync. */
record ConflictWarnings(Database database) {

  private static final int PAGE = 100;

  /** Returns one warning for each collection with such conflicts. */
  List<SyncProblem> read(String peerId) {
    List<SyncProblem> warnings = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      for (CollectionVersion collection : transaction.catalog().active()) {
        List<DocId> found =
            new UnseenConflicts(transaction.local())
                .documents(transaction.catalog().shortId(collection.collectionId()), PAGE);
        if (!found.isEmpty()) {
          warnings.add(
              new SyncProblem(
                  peerId,
                  Notice.CONFLICT.label(),
                  collection.name(),
                  found.size() == 1 ? found.getFirst().text() : "",
                  ("concurrent edits of %s have lost values (documents: %d%s). Receive them with onConflict,"
                          + " merge them with mergeConflicts, or call Sync.acknowledgeConflicts")
                      .formatted(
                          collection.name(),
                          found.size(),
                          found.size() == PAGE ? " or more" : "")));
        }
      }
    }
    return warnings;
  }

  void acknowledge(String collection) {
    for (boolean hasMore = true; hasMore; ) {
      hasMore = ConflictRetry.OWN.run(() -> acknowledgePage(collection));
    }
  }

  private boolean acknowledgePage(String collection) {
    try (Transaction transaction = database.begin(false)) {
      var unseen = new UnseenConflicts(transaction.local());
      int id =
          transaction
              .catalog()
              .shortId(transaction.catalog().requireByName(collection).collectionId());
      List<DocId> page = unseen.documents(id, PAGE);
      page.forEach(docId -> unseen.remove(id, docId, _ -> true));
      transaction.commit();
      return page.size() == PAGE;
    }
  }
}
