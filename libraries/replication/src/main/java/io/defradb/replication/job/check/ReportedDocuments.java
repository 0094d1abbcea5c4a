package io.defradb.replication.job.check;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the documents of one reason that a check finds. No replicator deals with them, so only a
 * check can put them into the account. For one thread at a time.
 */
final class ReportedDocuments {
  private final Notice reason;
  private final List<DocId> first = new ArrayList<>();
  private long count;

  ReportedDocuments(Notice reason) {
    this.reason = reason;
  }

  static boolean areStored(Notice reason, Transaction transaction, CollectionVersion collection) {
    return !new NoticeStore(transaction).named(reason, collection.name()).isEmpty();
  }

  void add(DocId docId) {
    if (++count <= NoticeStore.NAMED_MAX) {
      first.add(docId);
    }
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Replaces the entry of the previous check. */
  void store(Database database, CollectionVersion collection) {
    if (!isEmpty() || database.read(it -> areStored(reason, it, collection))) {
      ConflictRetry.OWN.commit(
          database, it -> new NoticeStore(it).replace(reason, collection.name(), count, first));
    }
  }
}
