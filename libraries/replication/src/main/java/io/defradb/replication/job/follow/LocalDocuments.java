package io.defradb.replication.job.follow;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the IDs of a collection's documents page by page, also of deleted documents. Not
 * thread-safe.
 */
public final class LocalDocuments {
  private final Database database;
  private final CollectionVersion collection;
  private DocId last = ChainHeads.COLLECTION;

  /** Starts before the first document. */
  public LocalDocuments(Database database, CollectionVersion collection) {
    this.database = database;
    this.collection = collection;
  }

  /** Returns the next documents; none after the last. */
  public List<DocId> next() {
    List<DocId> page = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      transaction
          .commits()
          .scanHeads(
              collection,
              last,
              null,
              (docId, heads) -> {
                if (!docId.equals(last)) {
                  page.add(docId);
                  last = docId;
                }
                return page.size() < PullRequest.DOCUMENTS_MAX;
              });
    }
    return page;
  }
}
