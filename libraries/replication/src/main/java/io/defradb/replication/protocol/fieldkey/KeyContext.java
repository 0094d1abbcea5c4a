package io.defradb.replication.protocol.fieldkey;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The services that the exchange of field keys uses.
 *
 * @param did this node's identity; empty if it has none
 */
public record KeyContext(
    Host host, Gate gate, Scheduler scheduler, EventBus events, RpcClient client, String did) {
  Database database() {
    return gate.database();
  }

  /** Returns the executor of the tasks that read or write the store. */
  Executor workers() {
    return gate.workers();
  }

  PeerRights rights(Transaction transaction, PeerId peer, CollectionVersion collection) {
    return gate.views().of(transaction, peer).rights(collection);
  }

  /** Returns false if a field is not secret, or this node knows that it gets no keys of it. */
  boolean mayRequest(
      Transaction transaction, CollectionVersion collection, DocId docId, String field) {
    return collection.isSecret(field)
        && rights(transaction, host.id(), collection).mayRequestKeys(did, docId, field);
  }

  /** Returns the connected Java nodes, except those that are not admitted. */
  List<PeerId> peers() {
    return host.connectedPeers().stream()
        .filter(peer -> host.peers().protocols(peer).contains(SubDags.PROTOCOL))
        .filter(gate.views().rules()::isAdmitted)
        .sorted()
        .toList();
  }

  /** Reads the store on a worker. */
  <T> CompletableFuture<T> read(Function<Transaction, T> work) {
    return gate.access(host.id())
        .readAs(null, view -> work.apply(view.transaction()))
        .toCompletableFuture();
  }

  /**
   * Reads a collection on a worker; the result is empty unless the collection has field policies.
   */
  <T> CompletableFuture<List<T>> read(
      String collectionId, BiFunction<Transaction, CollectionVersion, List<T>> work) {
    return read(transaction ->
        PeerRights.withFieldPolicies(transaction, collectionId)
            .map(found -> work.apply(transaction, found))
            .orElse(List.of()));
  }
}
