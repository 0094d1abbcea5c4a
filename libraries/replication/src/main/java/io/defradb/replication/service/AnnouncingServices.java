package io.defradb.replication.service;

import io.defradb.db.Database;
import io.defradb.libp2p.host.Host;
import io.defradb.replication.docsync.SubscriberCatchUp;
import io.defradb.replication.headexchange.HeadExchange;
import io.defradb.replication.replicator.SubscriberPusher;
import io.defradb.replication.topic.CommitAnnouncer;
import io.defradb.replication.topic.CommitTopics;
import io.defradb.replication.topic.NewPeerNotifier;
import java.util.concurrent.Executor;

/** Creates and closes the services that inform subscribing peers of this node's commits. */
final class AnnouncingServices implements AutoCloseable {
  private final SubscriberPusher pusher;
  private final CommitAnnouncer announcer;

  AnnouncingServices(
      PeerContext context, GossipServices gossip, BlockServices blocks, PushingServices pushing) {
    Host host = context.host();
    Database database = context.database();
    Executor workers = context.workers();
    CommitTopics topics = gossip.commitTopics;
    pusher =
        new SubscriberPusher(
            database,
            host,
            pushing.target,
            topics::subscriptions,
            context.scheduler(),
            context.clock());
    var subscribers =
        new HostSubscribers(
            host, blocks.subDags, blocks.requestTracker, pushing.replicators, pusher, blocks.views);
    announcer =
        new CommitAnnouncer(
            database, topics, host.id(), context.events(), context.scheduler(), subscribers);
    gossip.pubSub.listen(
        new NewPeerNotifier(database, topics, host.id(), subscribers, workers, context.clock()));
    var catchUp =
        new SubscriberCatchUp(
            new SubscriberCatchUp.Services(
                host,
                database,
                topics,
                gossip.heads,
                subscribers,
                peer -> HeadExchange.isSupportedBy(host, peer),
                context.scheduler()));
    gossip.pubSub.listen(catchUp);
    host.listen(catchUp);
  }

  @Override
  public void close() {
    announcer.close();
    pusher.close();
  }
}
