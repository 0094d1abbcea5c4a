package io.defradb.replication.access;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.keyexchange.KeyAccess;
import io.defradb.replication.keyexchange.KeyGuard;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Restricts the encryption keys of access-controlled documents to peers whose identity may read
 * those documents. The DID in a request is accepted only if its author proves to own it.
 */
public final class AccessCheckedKeys implements KeyGuard {
  private final Database database;
  private final PeerIdentities identities;
  private final Executor workers;

  public AccessCheckedKeys(Database database, PeerIdentities identities, Executor workers) {
    this.database = database;
    this.identities = identities;
    this.workers = workers;
  }

  @Override
  public CompletionStage<KeyAccess> of(PeerId author) {
    return CompletableFuture.supplyAsync(this::hasPolicies, workers)
        .thenCompose(
            isGuarded ->
                isGuarded
                    ? identities.of(author).thenApply(AccessCheckedKeys::access)
                    : CompletableFuture.completedFuture(KeyAccess.READERS));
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
