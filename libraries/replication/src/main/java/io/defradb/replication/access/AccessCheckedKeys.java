package io.defradb.replication.access;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.keyexchange.KeyAccess;
import io.defradb.replication.keyexchange.KeyGuard;
import io.defradb.replication.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Restricts the encryption keys of access-controlled documents to peers whose identity may read
 * those documents. The DID in a request is accepted only if its author proves to own it.
 */
public final class AccessCheckedKeys implements KeyGuard {
  private final Database database;
  private final Scopes scopes;
  private final PeerIdentities identities;
  private final Executor workers;

  public AccessCheckedKeys(
      Database database, Scopes scopes, PeerIdentities identities, Executor workers) {
    this.scopes = scopes;
    this.database = database;
    this.identities = identities;
    this.workers = workers;
  }

  @Override
  public CompletionStage<KeyAccess> of(PeerId author) {
    if (scopes.sharesRights(author)) {
      return CompletableFuture.completedFuture(
          (transaction, did, docId) -> isShared(transaction, author, docId));
    }
    return CompletableFuture.supplyAsync(this::hasPolicies, workers)
        .thenCompose(
            isGuarded ->
                isGuarded
                    ? identities.of(author).thenApply(AccessCheckedKeys::access)
                    : CompletableFuture.completedFuture(KeyAccess.READERS))
        .thenApply(
            access ->
                (transaction, did, docId) ->
                    isShared(transaction, author, docId)
                        && access.mayRead(transaction, did, docId));
  }

  /**
   * Checks the peer's scope. The key of a collection's own commits does not name its collection.
   */
  private boolean isShared(Transaction transaction, PeerId peer, DocId docId) {
    return docId.text().isEmpty()
        ? transaction.catalog().active().stream()
            .filter(CollectionVersion::isBranchable)
            .allMatch(next -> scopes.of(transaction, peer, next.collectionId()).isWhole())
        : scopes.isShared(transaction, peer, docId);
  }

  private boolean hasPolicies() {
    try (Transaction transaction = database.begin(true)) {
      return transaction.catalog().all().stream().anyMatch(version -> version.policy() != null);
    }
  }

  private static KeyAccess access(Principal proved) {
    return (transaction, did, docId) ->
        KeyAccess.READERS.mayRead(transaction, proved.did().equals(did) ? did : "", docId);
  }
}
