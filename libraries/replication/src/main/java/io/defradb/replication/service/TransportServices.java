package io.defradb.replication.service;

import io.defradb.db.Database;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.Bitswap;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipStats;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.gossipsub.NoopPubSub;
import io.defradb.libp2p.protocol.gossipsub.PubSub;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.antientropy.HeadExchange;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.job.replicator.FilterCompiler;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.docsync.PeerHeads;
import io.defradb.replication.protocol.identity.PeerIdentities;
import io.defradb.replication.protocol.keyexchange.KeyExchange;
import io.defradb.replication.protocol.push.BlockRequestTracker;
import io.defradb.replication.protocol.push.KeySource;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.protocol.schema.SchemaServer;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.replication.protocol.topic.CommitTopics;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.v019.json.JsonBody;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates and closes the services that carry messages, blocks, keys and types to the peers that may
 * read them. Without gossip, the topics reach no peer.
 */
final class TransportServices implements AutoCloseable {
  final ReplicationSettings.Topics topicSettings;
  final PubSub pubSub;
  final GossipStats stats;
  final RequestReplyTopics topics;
  final CommitTopics commitTopics;
  final PeerHeads heads;
  final FilterCompiler filters;
  final Views views;
  final Reconcilers reconcilers;
  final Gate gate;
  final ProtocolRegistry protocols;
  final FlowPacer pacer;
  final RpcClient client;
  final PeerIdentities identities;

  final BlockRequestTracker requestTracker;
  final Bitswap bitswap;
  final SubDags subDags;
  private final @Nullable GossipSub gossip;
  private final @Nullable KeyExchange keys;

  TransportServices(PeerContext context) {
    Host host = context.host();
    reconcilers = new Reconcilers(host, context.scheduler());
    host.listen(reconcilers);
    Database database = context.database();
    Executor workers = context.workers();
    PeerPolicy policy = context.settings().policy();
    ReplicationSettings.Topics configured = context.settings().topics();
    topicSettings = configured == null ? ReplicationSettings.Topics.DEFAULT : configured;
    gossip = configured == null ? null : newGossip(context);
    stats = gossip == null ? new GossipStats() : gossip.stats();
    pubSub = gossip == null ? new NoopPubSub() : gossip;
    topics = new RequestReplyTopics(pubSub, host.id(), workers);
    commitTopics =
        new CommitTopics(
            topics, topicSettings.subnet(), peer -> HeadExchange.isSupportedBy(host, peer));
    heads = new PeerHeads(topics, context.scheduler());

    var json = new JsonFilters(new GraphqlParser());
    filters =
        (collection, filter, catalog) ->
            json.compileForNode(collection, JsonBody.parse(filter), catalog);
    views =
        new Views(
            host.id().toString(), context.rules(), new Scopes(filters::compile), PushProgress::new);
    pacer = new FlowPacer(() -> views.rules().flows(), host.loop()::nanoTime);
    client = new RpcClient(host);
    identities =
        new PeerIdentities(
            client, host.id(), policy.provenIdentity(), context.clock(), this::isMember);
    host.listen(identities);
    gate = new Gate(database, views, identities::prove, workers);
    protocols = new ProtocolRegistry(host, gate, topics);
    keys =
        policy.hasKeyExchange()
            ? new KeyExchange(
                database, topics, host.id(), policy.did(), host.loop(), workers, context.random())
            : null;
    requestTracker = new BlockRequestTracker(host.loop());
    bitswap = protocols.serveBitswap(requestTracker::watching);
    bitswap.limitSearch(peer -> views.rules().isAdmitted(peer));
    subDags = new SubDags(host, pacer);
    subDags.servers().forEach(protocols::serve);
    protocols.serve(identities);
    protocols.serve(new SchemaServer());
    if (keys != null) {
      protocols.serve(keys.server());
    }
  }

  private static GossipSub newGossip(PeerContext context) {
    Instant now = context.clock().instant();
    long firstSeqno = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    var gossip =
        new GossipSub(
            context.host(), context.key(), firstSeqno, context.random(), GossipSettings.DEFAULT);
    gossip.limit(peer -> context.rules().get().standing(peer));
    return gossip;
  }

  /** Returns whether a peer is a member of this node's fleet that enforces the policies itself. */
  boolean isMember(PeerId peer) {
    return views.rules().members().sharesRights(peer);
  }

  /** See {@link GossipSub#include}. */
  void includeInGossip(PeerId peer) {
    if (gossip != null) {
      gossip.include(peer);
    }
  }

  KeySource keySource() {
    return keys == null ? KeySource.NONE : keys;
  }

  @Override
  public void close() {
    if (keys != null) {
      keys.close();
    }
    bitswap.close();
    topics.close();
    if (gossip != null) {
      gossip.close();
    }
  }
}
