package io.defradb.replication.service;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Grant;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives grants from the places where an operator names a peer without admitting it: the peers of
 * the configuration, replicators, keepers, and running commands. Thread-safe.
 */
final class NamedPeers {
  private final Database database;
  private final Set<PeerId> configured;
  private final Set<Lease> leases = ConcurrentHashMap.newKeySet();
  private volatile Map<PeerId, Grant> stored = Map.of();
  private volatile Consumer<PeerId> onNamed = peer -> {};

  /** The grant of a running command. It ends when it is closed. */
  final class Lease implements AutoCloseable {
    private final PeerId peer;
    private final Grant grant;

    private Lease(PeerId peer, Grant grant) {
      this.peer = peer;
      this.grant = grant;
    }

    @Override
    public void close() {
      leases.remove(this);
    }
  }

  NamedPeers(Database database, List<PeerAddresses> configured) {
    this.database = database;
    this.configured = configured.stream().map(PeerAddresses::id).collect(Collectors.toSet());
  }

  /** Sets the listener for peers that may have gained collections. It must not block. */
  void onNamed(Consumer<PeerId> listener) {
    onNamed = listener;
  }

  /** Returns what a peer is granted. Does not block. */
  Grant grant(PeerId peer) {
    if (configured.contains(peer)) {
      return Grant.ALL;
    }
    // A command stores a grant before it ends its lease, so the leases are read first.
    Grant leased =
        leases.stream()
            .filter(it -> it.peer.equals(peer))
            .map(it -> it.grant)
            .reduce(Grant.NONE, Grant::or);
    return leased.or(stored.getOrDefault(peer, Grant.NONE));
  }

  Lease lease(PeerId peer, Grant grant) {
    var lease = new Lease(peer, grant);
    leases.add(lease);
    return lease;
  }

  /** Reads the replicators and keepers again. Call it after each of their changes. */
  synchronized void refresh() {
    Map<PeerId, Grant> before = stored;
    stored = database.read(NamedPeers::read);
    stored.keySet().stream().filter(peer -> !before.containsKey(peer)).forEach(onNamed);
  }

  private static Map<PeerId, Grant> read(Transaction transaction) {
    Map<PeerId, Grant> grants = new HashMap<>();
    for (PeerId peer : PushProgress.peers(transaction)) {
      var replicator = new PushProgress(transaction, peer);
      Set<String> ids = replicator.filters().keySet();
      Grant pushed = Grant.of(it -> ids.contains(it.collectionId()));
      grants.put(peer, replicator.hasOthers(ids) ? pushed.or(Grant.DOCUMENTS) : pushed);
    }
    for (CollectionVersion collection : transaction.catalog().active()) {
      Grant kept = Grant.of(it -> it.collectionId().equals(collection.collectionId()));
      new RetentionRecords(transaction, collection)
          .keepers().stream()
              .flatMap(NamedPeers::id)
              .forEach(keeper -> grants.merge(keeper, kept, Grant::or));
    }
    return grants;
  }

  private static Stream<PeerId> id(String keeper) {
    try {
      return Stream.of(KeeperClient.parse(keeper).id());
    } catch (DefraException malformed) { // the status of retention reports it
      return Stream.empty();
    }
  }
}
