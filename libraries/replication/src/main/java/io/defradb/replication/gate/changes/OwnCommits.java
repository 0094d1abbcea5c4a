package io.defradb.replication.gate.changes;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the log entries that a client has sent itself, and that need not be listed to it.
 *
 * @param client {@code null} if the client has requested all entries
 */
record OwnCommits(@Nullable Origin client) {
  static final OwnCommits NONE = new OwnCommits(null);

  /**
   * Returns whether the client has sent the commit, and no earlier entry is concurrent with it.
   * Otherwise the commit may have brought the document into the client's filter, together with a
   * head that was never listed.
   */
  boolean contains(LogEntry entry, CollectionVersion collection, Transaction transaction) {
    DocId docId = entry.docId();
    if (!entry.origin().equals(client) || entry.kind() != LogEntry.Kind.DOCUMENT || docId == null) {
      return false;
    }
    return entry.op() == LogEntry.Op.CREATE
        || transaction
            .commits()
            .tip(collection, docId)
            .filter(tip -> tip.heads().size() == 1)
            .isPresent();
  }
}
