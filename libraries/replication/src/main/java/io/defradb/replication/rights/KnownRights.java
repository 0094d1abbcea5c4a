package io.defradb.replication.rights;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.RightsStore;
import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Finds the rights of documents, also of those that are older than the exchange. A document without
 * an owner is known to be public only if it was created on this node. Thread-safe.
 */
final class KnownRights {
  private final Database database;
  private final String self;
  private final RandomGenerator random;
  private volatile boolean isRecording;

  KnownRights(Database database, PeerId self, RandomGenerator random) {
    this.database = database;
    this.self = self.toString();
    this.random = random;
  }

  /**
   * Makes the store record revocations. Call it before rights are sent or received. Each process
   * takes a new replica ID, because the store may be a copy or a restored backup.
   */
  void recordRevocations() {
    if (!isRecording) {
      long replicaId = random.nextLong();
      ConflictRetry.OWN.execute(
          () -> {
            try (Transaction transaction = database.begin(false)) {
              transaction.rights().share(replicaId);
              transaction.commit();
            }
          });
      isRecording = true;
    }
  }

  boolean isRecording() {
    return isRecording;
  }

  /** Returns the rights of a document; empty if this node knows none and has not closed it. */
  Optional<DocumentRights> find(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    RightsStore store = transaction.rights();
    RightsStore.Ownership ownership = store.ownership(collection, docId);
    if (ownership == null) {
      return origin(transaction, collection, docId)
          .filter(origin -> !(origin instanceof Origin.Remote))
          .map(local -> new DocumentRights(DocumentRights.PUBLIC, self));
    }
    return Optional.of(
        new DocumentRights(
            ownership.owner(),
            ownership.creator().isEmpty() ? self : ownership.creator(),
            store.relationships(collection, docId)));
  }

  /** Returns where the first commit of a document came from; empty if it is not stored. */
  static Optional<Origin> origin(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    return firstEntry(transaction, collection, docId).map(LogEntry::origin);
  }

  /**
   * Returns the log entry of a document's first commit on this node; empty if it is not stored.
   * Several nodes can create the same document, so its history can have several roots.
   */
  static Optional<LogEntry> firstEntry(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    CommitReader commits = transaction.commits();
    List<Cid> parents =
        commits.tip(collection, docId).map(CommitReader.Tip::heads).orElse(List.of());
    TreeMap<Long, LogEntry> unvisited = new TreeMap<>();
    LogEntry oldest = null;
    while (true) {
      parents.forEach(cid -> commits.entry(cid).ifPresent(it -> unvisited.put(it.seq(), it)));
      if (unvisited.isEmpty()) {
        return Optional.ofNullable(oldest);
      }
      oldest = unvisited.pollLastEntry().getValue();
      parents = oldest.heads();
    }
  }
}
