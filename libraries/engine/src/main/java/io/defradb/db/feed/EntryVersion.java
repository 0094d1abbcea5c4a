package io.defradb.db.feed;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/**
 * Finds the collection schema version that the change feed and GraphQL subscriptions need to decode
 * the document fields of a change log entry.
 */
public final class EntryVersion {
  private EntryVersion() {}

  /**
   * Returns the commit's own version, or the active one if a peer wrote with a version that this
   * node does not know yet. Empty if the collection is unknown.
   */
  public static Optional<CollectionVersion> find(LogEntry entry, Transaction transaction) {
    return transaction
        .catalog()
        .byVersionId(entry.schemaVersionId())
        .or(() -> Optional.ofNullable(entry.docId()).flatMap(docId -> active(docId, transaction)));
  }

  private static Optional<CollectionVersion> active(DocId docId, Transaction transaction) {
    String collectionId = transaction.commits().collectionOf(docId).orElse("");
    return transaction.catalog().activeById(collectionId);
  }
}
