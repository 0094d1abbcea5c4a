package io.defradb.replication.service;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.job.announce.CommitAnnouncer;
import io.defradb.replication.job.announce.ConnectedSubscribers;
import io.defradb.replication.job.announce.NewPeerNotifier;
import io.defradb.replication.job.announce.SubscriberCatchUp;
import io.defradb.replication.job.antientropy.HeadExchange;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.job.replicator.SubscriberPusher;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.topic.CommitTopics;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** Creates and closes the services that inform subscribing peers of this node's commits. */
final class AnnouncingServices implements AutoCloseable {
  private final SubscriberPusher pusher;
  private final CommitAnnouncer announcer;

  AnnouncingServices(LinkServices links) {
    TransportServices transport = links.transport;
    Host host = links.host();
    Database database = links.database();
    CommitTopics topics = transport.commitTopics;
    pusher =
        new SubscriberPusher(
            database,
            host,
            links.pushing.target,
            topics::subscriptions,
            links.scheduler(),
            links.clock());
    var subscribers = new HostSubscribers(host, transport, links.replicators(), pusher);
    announcer =
        new CommitAnnouncer(
            database, topics, host.id(), links.events(), links.scheduler(), subscribers);
    transport.pubSub.listen(
        new NewPeerNotifier(
            database, topics, host.id(), subscribers, links.workers(), links.clock()));
    var catchUp =
        new SubscriberCatchUp(
            new SubscriberCatchUp.Services(
                host,
                database,
                topics,
                transport.heads,
                subscribers,
                peer -> HeadExchange.isSupportedBy(host, peer),
                links.scheduler()));
    transport.pubSub.listen(catchUp);
    host.listen(catchUp);
  }

  @Override
  public void close() {
    announcer.close();
    pusher.close();
  }

  /**
   * Gives the publisher of new commits on pub/sub topics access to the libp2p host's connected
   * peers, to check their capabilities and push commits to them directly. It implements {@link
   * ConnectedSubscribers} with the node's host, replicators and pusher to subscribers.
   */
  private record HostSubscribers(
      Host host, TransportServices transport, Replicators replicators, SubscriberPusher pusher)
      implements ConnectedSubscribers {
    @Override
    public int count() {
      return host.countPeers();
    }

    @Override
    public PeerRules rules() {
      return transport.views.rules();
    }

    @Override
    public boolean isShared(Transaction transaction, PeerId peer, DocId docId) {
      return transport.views.of(transaction, peer).isShared(docId);
    }

    @Override
    public boolean hasSlowPeers() {
      return transport.subDags.hasPeersWithoutSupport();
    }

    @Override
    public boolean fetchesOnlyMissing(PeerId peer) {
      return transport.subDags.isSupportedBy(peer);
    }

    @Override
    public CompletableFuture<Void> awaitRequested(PeerId peer, Collection<Cid> cids) {
      return transport.requestTracker.watch(peer, cids);
    }

    /** Pushes to a peer, unless a replicator does already. */
    @Override
    public CompletableFuture<Void> call(PeerId peer, PushLog log) {
      return replicators.replicates(peer, log)
          ? CompletableFuture.completedFuture(null)
          : pusher.push(peer, log);
    }
  }
}
