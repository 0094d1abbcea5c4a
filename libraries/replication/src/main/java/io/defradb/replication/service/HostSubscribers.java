package io.defradb.replication.service;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.Views;
import io.defradb.replication.pushlog.BlockRequestTracker;
import io.defradb.replication.pushlog.PushLog;
import io.defradb.replication.replicator.Replicators;
import io.defradb.replication.replicator.SubscriberPusher;
import io.defradb.replication.subdag.SubDags;
import io.defradb.replication.topic.ConnectedSubscribers;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/**
 * Gives the publisher of new commits on pub/sub topics access to the libp2p host's connected peers,
 * to check their capabilities and push commits to them directly. It implements {@link
 * ConnectedSubscribers} with the node's host, replicators and pusher to subscribers.
 */
record HostSubscribers(
    Host host,
    SubDags subDags,
    BlockRequestTracker requestTracker,
    Replicators replicators,
    SubscriberPusher pusher,
    Views views)
    implements ConnectedSubscribers {
  @Override
  public boolean isEmpty() {
    return host.connections().isEmpty();
  }

  @Override
  public PeerRules rules() {
    return views.rules();
  }

  @Override
  public boolean isShared(Transaction transaction, PeerId peer, DocId docId) {
    return views.of(transaction, peer).isShared(docId);
  }

  @Override
  public boolean hasSlowPeers() {
    return subDags.hasPeersWithoutSupport();
  }

  @Override
  public boolean fetchesOnlyMissing(PeerId peer) {
    return subDags.isSupportedBy(peer);
  }

  @Override
  public CompletableFuture<Void> awaitRequested(PeerId peer, Collection<Cid> cids) {
    return requestTracker.watch(peer, cids);
  }

  /** Pushes to a peer, unless a replicator does already. */
  @Override
  public CompletableFuture<Void> call(PeerId peer, PushLog log) {
    return replicators.replicates(peer, log)
        ? CompletableFuture.completedFuture(null)
        : pusher.push(peer, log);
  }
}
