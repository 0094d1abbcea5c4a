package io.defradb.replication.service;

import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipStats;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.gossipsub.NoopPubSub;
import io.defradb.libp2p.protocol.gossipsub.PubSub;
import io.defradb.replication.docsync.PeerHeads;
import io.defradb.replication.headexchange.HeadExchange;
import io.defradb.replication.topic.CommitTopics;
import io.defradb.replication.topic.RequestReplyTopics;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Creates and closes gossip and the topics on it. Without gossip, the topics reach no peer. */
final class GossipServices implements AutoCloseable {
  final ReplicationSettings.Topics settings;
  final PubSub pubSub;
  final GossipStats stats;
  final RequestReplyTopics topics;
  final CommitTopics commitTopics;
  final PeerHeads heads;
  private final @Nullable GossipSub gossip;

  GossipServices(PeerContext context) {
    Host host = context.host();
    ReplicationSettings.Topics configured = context.settings().topics();
    settings = configured == null ? ReplicationSettings.Topics.DEFAULT : configured;
    gossip = configured == null ? null : newGossip(context);
    stats = gossip == null ? new GossipStats() : gossip.stats();
    pubSub = gossip == null ? new NoopPubSub() : gossip;
    topics = new RequestReplyTopics(pubSub, host.id(), context.workers());
    commitTopics =
        new CommitTopics(topics, settings.subnet(), peer -> HeadExchange.isSupportedBy(host, peer));
    heads = new PeerHeads(topics, context.scheduler());
  }

  private static GossipSub newGossip(PeerContext context) {
    Instant now = context.clock().instant();
    long firstSeqno = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    var gossip =
        new GossipSub(
            context.host(), context.key(), firstSeqno, context.random(), GossipSettings.DEFAULT);
    gossip.limitToOneHop(() -> !context.rules().get().allowsBroadcast());
    return gossip;
  }

  @Override
  public void close() {
    topics.close();
    if (gossip != null) {
      gossip.close();
    }
  }
}
