package io.defradb.replication.fieldkey;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.access.PeerIdentities;
import io.defradb.replication.rights.FieldRights;
import io.defradb.replication.rpc.RpcClient;
import io.defradb.replication.scope.Scopes;
import io.defradb.replication.subdag.SubDags;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The services that the exchange of field keys uses.
 *
 * @param did this node's identity; empty if it has none
 * @param workers run the tasks that read or write the store
 */
public record KeyContext(
    Host host,
    Database database,
    EventBus events,
    Scopes scopes,
    RpcClient client,
    PeerIdentities identities,
    String did,
    Executor workers) {
  /** Returns the active version of a collection if it has field policies. */
  static Optional<CollectionVersion> collection(Transaction transaction, String id) {
    Catalog catalog = transaction.catalog();
    return catalog
        .activeById(catalog.byVersionId(id).map(CollectionVersion::collectionId).orElse(id))
        .filter(collection -> !collection.fieldPolicies().isEmpty());
  }

  FieldRights rights(Transaction transaction, CollectionVersion collection) {
    return new FieldRights(scopes, host.id(), transaction, collection);
  }

  /**
   * Returns the proven identity of a peer. A member of the fleet needs no token, and so no clock.
   */
  CompletionStage<Principal> identity(PeerId peer) {
    return scopes.sharesRights(peer)
        ? CompletableFuture.completedFuture(
            new Principal(scopes.sharing().memberDid(peer).orElse("")))
        : identities.prove(peer);
  }

  /** Returns the connected Java nodes. */
  List<PeerId> peers() {
    return host.connections().stream()
        .map(Connection::remotePeer)
        .distinct()
        .filter(peer -> host.peers().protocols(peer).contains(SubDags.PROTOCOL))
        .sorted()
        .toList();
  }

  /** Reads the store on a worker. */
  <T> CompletableFuture<T> read(Function<Transaction, T> work) {
    return CompletableFuture.completedFuture(database)
        .thenApplyAsync(
            store -> {
              try (Transaction transaction = store.begin(true)) {
                return work.apply(transaction);
              }
            },
            workers);
  }

  /**
   * Reads a collection on a worker; the result is empty unless the collection has field policies.
   */
  <T> CompletableFuture<List<T>> read(String collectionId, Function<FieldRights, List<T>> work) {
    return read(
        transaction ->
            collection(transaction, collectionId)
                .map(found -> work.apply(rights(transaction, found)))
                .orElse(List.of()));
  }
}
