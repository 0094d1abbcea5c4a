package io.defradb.replication.gate.reader;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.RightsStore;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.FirstCommit;
import io.defradb.db.merge.PeerCopies;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Finds the rights of documents, including documents stored before rights were replicated. A
 * document without an owner is known to be public only if it was created on this node. Thread-safe.
 */
public final class KnownRights {
  private final Database database;
  private final String self;
  private final RandomGenerator random;
  private volatile boolean isRecording;

  public KnownRights(Database database, PeerId self, RandomGenerator random) {
    this.database = database;
    this.self = self.toString();
    this.random = random;
  }

  /**
   * Makes the store record revocations. Call it before rights are sent or received. Each process
   * takes a new replica ID, because the store may be a copy or a restored backup.
   */
  public void recordRevocations() {
    if (!isRecording) {
      long replicaId = random.nextLong();
      ConflictRetry.OWN.commit(database, transaction -> transaction.rights().share(replicaId));
      isRecording = true;
    }
  }

  /** Makes the later changes of the rights of documents go to a peer. Writes the store. */
  void recordCopies(PeerId peer, String collectionId, List<DocId> docIds) {
    if (docIds.isEmpty()) {
      return;
    }
    ConflictRetry.OWN.commit(
        database,
        it -> docIds.forEach(new PeerCopies(it.local(), peer.toString(), collectionId)::add));
  }

  /** Returns the response for a document that is protected from the peer, or does not exist. */
  DocumentRights closed() {
    return new DocumentRights(DocumentRights.CLOSED, self);
  }

  public boolean isRecording() {
    return isRecording;
  }

  /** Returns the rights of a document; empty if this node knows none and has not closed it. */
  public Optional<DocumentRights> find(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    RightsStore store = transaction.rights();
    RightsStore.Ownership ownership = store.ownership(collection, docId);
    if (ownership == null) {
      return FirstCommit.origin(transaction, collection, docId)
          .filter(origin -> !(origin instanceof Origin.Remote))
          .map(local -> new DocumentRights(DocumentRights.PUBLIC, self));
    }
    return Optional.of(
        new DocumentRights(
            ownership.owner(),
            ownership.creator().isEmpty() ? self : ownership.creator(),
            store.relationships(collection, docId)));
  }
}
