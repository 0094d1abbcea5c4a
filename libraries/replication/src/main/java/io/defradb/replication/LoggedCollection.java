package io.defradb.replication;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/** Finds the collection of a log entry. */
public final class LoggedCollection {
  private LoggedCollection() {}

  /**
   * Returns the collection's ID, also if this node lacks the version of the commit; empty if the
   * collection was dropped.
   */
  public static String id(Transaction transaction, LogEntry entry) {
    DocId docId = entry.docId();
    return transaction
        .catalog()
        .byVersionId(entry.schemaVersionId())
        .map(CollectionVersion::collectionId)
        .orElseGet(() -> docId == null ? "" : transaction.commits().collectionOf(docId).orElse(""));
  }

  /** Returns the collection's active version; empty if it was dropped or deactivated. */
  public static Optional<CollectionVersion> active(Transaction transaction, LogEntry entry) {
    return transaction.catalog().activeById(id(transaction, entry));
  }
}
