package io.defradb.replication.service;

import io.defradb.acp.Principal;
import io.defradb.crypto.PrivateKey;
import io.defradb.db.Database;
import io.defradb.db.merge.MergeQueue;
import io.defradb.document.DocId;
import io.defradb.engine.DaemonThreads;
import io.defradb.event.EventBus;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.Bitswap;
import io.defradb.libp2p.protocol.bitswap.BitswapSettings;
import io.defradb.libp2p.protocol.bitswap.BitswapStats;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipStats;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.gossipsub.NoopPubSub;
import io.defradb.libp2p.protocol.gossipsub.PubSub;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.Replication;
import io.defradb.replication.access.AccessCheckedBlocks;
import io.defradb.replication.access.AccessCheckedHeads;
import io.defradb.replication.access.AccessCheckedKeys;
import io.defradb.replication.access.PeerIdentities;
import io.defradb.replication.clone.ClonedPeers;
import io.defradb.replication.digest.HeadSets;
import io.defradb.replication.docsync.DocumentSync;
import io.defradb.replication.docsync.PeerHeads;
import io.defradb.replication.docsync.SubscribedDocumentSync;
import io.defradb.replication.docsync.SubscriberCatchUp;
import io.defradb.replication.headexchange.HeadExchange;
import io.defradb.replication.headexchange.HeadReports;
import io.defradb.replication.headexchange.UnshownDocuments;
import io.defradb.replication.keyexchange.KeyExchange;
import io.defradb.replication.keyexchange.KeyGuard;
import io.defradb.replication.provider.PendingCommitSearch;
import io.defradb.replication.provider.ProvidedHeads;
import io.defradb.replication.provider.TopicPeers;
import io.defradb.replication.pushlog.BlockRequestTracker;
import io.defradb.replication.pushlog.KeySource;
import io.defradb.replication.pushlog.PushLog;
import io.defradb.replication.pushlog.PushLogReceiver;
import io.defradb.replication.pushlog.PushLogSender;
import io.defradb.replication.pushlog.ResumingPushes;
import io.defradb.replication.replicator.PushTarget;
import io.defradb.replication.replicator.Replicators;
import io.defradb.replication.replicator.SubscriberPusher;
import io.defradb.replication.restore.CommitRecovery;
import io.defradb.replication.restore.CommitReturn;
import io.defradb.replication.restore.SentCommits;
import io.defradb.replication.restore.SignedHeads;
import io.defradb.replication.rpc.RpcClient;
import io.defradb.replication.rpc.RpcServer;
import io.defradb.replication.subdag.SubDags;
import io.defradb.replication.topic.CommitAnnouncer;
import io.defradb.replication.topic.CommitTopics;
import io.defradb.replication.topic.NewPeerNotifier;
import io.defradb.replication.topic.RequestReplyTopics;
import io.defradb.replication.topic.SubscribedTopics;
import io.defradb.v019.json.JsonBody;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires, starts and closes the peer-to-peer half of a node: the libp2p network and all services
 * that replicate the database over it. Users control them through {@link #replication}.
 */
public final class PeerServices implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("net");
  private static final int WORKERS_MIN = 2;
  private static final int TASKS_MAX = 200_000;
  private static final int MERGES_MAX = 10_000;
  private static final Duration MEETING_LIMIT = Duration.ofSeconds(2);
  private static final Bytes NO_DATA = Bytes.EMPTY;

  private final PeerNetwork network;
  private final ExecutorService workers;
  private final Bitswap bitswap;
  private final PushLogReceiver receiver;
  private final ClonedPeers clones;
  private final Replicators replicators;
  private final SubscriberPusher subscriberPusher;
  private final @Nullable GossipSub gossip;
  private final GossipStats gossipStats;
  private final RequestReplyTopics topics;
  private final SubscribedTopics followed;
  private final @Nullable KeyExchange keys;
  private final DocumentSync documentSync;
  private final HeadExchange headExchange;
  private final CommitAnnouncer announcer;
  private final SubscriberCatchUp catchUp;
  private final Replication replication;
  private final PeriodicTasks periodicTasks;
  private volatile boolean isClosed;

  /** Creates the services; no peer is contacted before {@link #listen}. */
  public PeerServices(
      NetworkSettings network,
      ReplicationSettings config,
      PrivateKey key,
      Database database,
      EventBus events,
      InstantSource clock,
      SecureRandom random) {
    this(
        PeerNetwork.open(network, key, random, clock),
        workers(),
        config,
        key,
        database,
        events,
        clock,
        random);
  }

  /**
   * Creates the services on an existing network and existing workers; both are closed with them.
   */
  public PeerServices(
      PeerNetwork network,
      ExecutorService workers,
      ReplicationSettings config,
      PrivateKey key,
      Database database,
      EventBus events,
      InstantSource clock,
      RandomGenerator random) {
    this.network = network;
    PeerPolicy policy = config.policy();
    ReplicationSettings.Topics topicSettings = config.topics();
    this.workers = workers;
    Host host = network.host();
    this.gossip = topicSettings == null ? null : gossip(host, key, clock, random);
    this.gossipStats = gossip == null ? new GossipStats() : gossip.stats();
    PubSub pubSub = gossip == null ? new NoopPubSub() : gossip;
    this.topics = new RequestReplyTopics(pubSub, host.id(), workers);
    var client = new RpcClient(host);
    var identities = new PeerIdentities(client, host.id(), policy.provenIdentity(), clock);
    var guard = new AccessCheckedKeys(database, identities, workers);
    this.keys = policy.hasKeyExchange() ? keyExchange(guard, policy.did(), database, random) : null;
    var blocks = new AccessCheckedBlocks(database, identities, workers);
    var requestTracker = new BlockRequestTracker(blocks, host.loop());
    this.bitswap = new Bitswap(host, requestTracker, BitswapSettings.DEFAULT);
    var subDags = new SubDags(host, blocks);
    var merges = new MergeQueue(database, workers, clock, MERGES_MAX, policy.did());
    this.receiver =
        new PushLogReceiver(
            database,
            merges,
            bitswap,
            subDags,
            keys == null ? KeySource.NONE : keys,
            identities::prove,
            workers);
    var visibleHeads = new AccessCheckedHeads(database, identities::of, workers);
    var unshown = new UnshownDocuments(database, merges, visibleHeads, client, workers);
    var handlers = new HashMap<>(PushLogSender.handlers(receiver, identities.handler()));
    handlers.put(UnshownDocuments.METHOD, unshown::respond);
    var sentCommits = new SentCommits(database, visibleHeads, client, workers);
    handlers.put(SentCommits.METHOD, sentCommits::respond);
    RpcServer.register(host, handlers);
    this.clones = ClonedPeers.watch(host, random);
    var sender = new PushLogSender(client);
    var pushes = new ResumingPushes(host, sender, subDags);
    var heads = new PeerHeads(topics, host.loop());
    var target =
        new Target(host, sender, pushes, subDags, requestTracker, heads, identities, unshown);
    var filters = new JsonFilters(new GraphqlParser());
    this.replicators =
        new Replicators(
            database,
            host,
            target,
            events,
            workers,
            clock,
            config.retryIntervals(),
            (collection, filter, catalog) ->
                filters.compile(collection, JsonBody.parse(filter), catalog));
    ReplicationSettings.Topics settings =
        topicSettings == null ? ReplicationSettings.Topics.DEFAULT : topicSettings;
    var commitTopics =
        new CommitTopics(topics, settings.subnet(), peer -> hasHeadExchange(host, peer));
    this.subscriberPusher =
        new SubscriberPusher(database, host, target, commitTopics::subscriptions, workers, clock);
    this.followed =
        new SubscribedTopics(
            database,
            commitTopics,
            message ->
                receiver
                    .receiveAnnounced(message.data(), message.sender(), message.author())
                    .thenApply(done -> NO_DATA),
            settings.documentsMax(),
            settings.isAutomatic());
    this.documentSync =
        new DocumentSync(
            database,
            visibleHeads,
            topics,
            host.id(),
            host.loop(),
            host::sinceProgress,
            receiver::fetchAndMerge,
            receiver::fetchForOwner,
            workers);
    var listeners =
        new HostSubscribers(host, subDags, requestTracker, replicators, subscriberPusher);
    this.announcer =
        new CommitAnnouncer(
            database, commitTopics, host.id(), events, workers, host.loop(), listeners);
    pubSub.listen(
        new NewPeerNotifier(database, commitTopics, host.id(), listeners, workers, clock));
    this.catchUp =
        new SubscriberCatchUp(
            host,
            database,
            commitTopics,
            heads,
            listeners,
            peer -> hasHeadExchange(host, peer),
            workers);
    pubSub.listen(catchUp);
    host.listen(catchUp);
    var headSets = new HeadSets(database, workers);
    this.headExchange =
        new HeadExchange(
            host,
            database,
            followed,
            headSets,
            identities::of,
            (peer, collection, documents) ->
                documentSync.fetch(peer, collection, documents, Principal.ANONYMOUS),
            workers);
    var recovery =
        new CommitRecovery(
            database,
            host,
            replicators,
            sentCommits,
            new SignedHeads(database, heads, bitswap, replicators, policy.did(), workers),
            new CommitReturn(database, documentSync, replicators, policy.did(), workers),
            workers);
    host.listen(recovery);
    var reports = new HeadReports(headSets, headExchange, unshown);
    this.replication =
        new PeerReplication(
            network,
            database,
            followed,
            documentSync,
            replicators,
            recovery,
            peer -> clones.problem(peer).or(() -> identities.problem(peer)),
            reports,
            workers,
            random);
    this.periodicTasks =
        new PeriodicTasks(
            host.loop(),
            workers,
            List.of(
                receiver::retryPendingCommits,
                recovery::poll,
                network::refreshCertificate,
                followed::updateDocuments,
                new SubscribedDocumentSync(
                        database, heads, documentSync, this::peersWithoutHeadExchange, workers)
                    ::fetchNext,
                new ProvidedHeads(database, network.providers(), host.loop()::nanoTime)::announce,
                new TopicPeers(followed::topicNames, network.providers(), host)::search,
                new PendingCommitSearch(database, merges, network.providers(), host, clock)
                    ::search));
    host.listen(new ConnectedPeersListener());
    host.listen(identities);
  }

  private static GossipSub gossip(
      Host host, PrivateKey key, InstantSource clock, RandomGenerator random) {
    Instant now = clock.instant();
    long firstSeqno = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    return new GossipSub(host, key, firstSeqno, random, GossipSettings.DEFAULT);
  }

  private KeyExchange keyExchange(
      KeyGuard guard, String did, Database database, RandomGenerator random) {
    Host host = network.host();
    return new KeyExchange(database, guard, topics, host.id(), did, host.loop(), workers, random);
  }

  private static ThreadPoolExecutor workers() {
    int count = Math.max(WORKERS_MIN, Runtime.getRuntime().availableProcessors());
    var executor =
        new ThreadPoolExecutor(
            count,
            count,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(TASKS_MAX),
            new DaemonThreads("peers"));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /**
   * Binds the addresses and resumes stored subscriptions and replicators. Throws {@code
   * ADDRESS_IN_USE}.
   */
  public void listen() {
    network.listen();
    if (gossip != null) {
      LOG.info("Starting internal broadcaster for pubsub network");
    }
    documentSync.join();
    if (keys != null) {
      keys.join();
    }
    followed.rejoin();
    if (!followed.topicNames().isEmpty()) {
      network.peersExpected().complete(null);
    }
    replicators.start();
    headExchange.start();
    periodicTasks.start();
  }

  /**
   * Waits briefly for the configured peers, so that they receive the first changes and
   * subscriptions.
   */
  public void awaitPeers() {
    network.awaitPeers(MEETING_LIMIT);
  }

  /**
   * Runs {@link PeerNetwork#warmUp} when there is a sign of peers, which subscriptions at the start
   * are, too. A node without any saves the time and the memory.
   */
  public void warmUpForPeers(Executor thread) {
    var unused = network.peersExpected().thenRunAsync(network::warmUp, thread);
  }

  /**
   * Returns whether a peer supports the head exchange. Other implementations and version 0.1.0 do
   * not.
   */
  private static boolean hasHeadExchange(Host host, PeerId peer) {
    return host.peers().protocols(peer).contains(HeadExchange.PROTOCOL);
  }

  private List<PeerId> peersWithoutHeadExchange() {
    Host host = network.host();
    return host.connections().stream()
        .map(Connection::remotePeer)
        .distinct()
        .filter(peer -> !hasHeadExchange(host, peer))
        .toList();
  }

  /** Returns the peer-to-peer operations for users. */
  public Replication replication() {
    return replication;
  }

  /** Returns the number of open connections. */
  public int connections() {
    return network.host().connections().size();
  }

  /** Returns the number of commits that wait for blocks or keys. Reads the store. */
  public int countPendingCommits() {
    return receiver.countPendingCommits();
  }

  /** See {@link PushLogReceiver#refused}. */
  public long refusedLogs() {
    return receiver.refused();
  }

  /** See {@link PushLogReceiver#refusedCommits}. */
  public long refusedCommits() {
    return receiver.refusedCommits();
  }

  /** See {@link PushLogReceiver#countProblems} and {@link ClonedPeers#count}. */
  public long countProblems(Problem.Cause cause) {
    return cause == Problem.Cause.CLONED_PEER ? clones.count() : receiver.countProblems(cause);
  }

  public GossipStats gossipStats() {
    return gossipStats;
  }

  /** See {@link RequestReplyTopics#unanswered}. */
  public long unansweredMessages() {
    return topics.unanswered();
  }

  public BitswapStats bitswapStats() {
    return bitswap.stats();
  }

  /** Disconnects from all peers. Acknowledged commits are stored. */
  @Override
  public void close() {
    isClosed = true;
    periodicTasks.close();
    headExchange.close();
    announcer.close();
    catchUp.close();
    replicators.close();
    subscriberPusher.close();
    if (keys != null) {
      keys.close();
    }
    topics.close();
    if (gossip != null) {
      gossip.close();
    }
    bitswap.close();
    network.close();
    workers.shutdown();
    try {
      workers.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Pushes commits to the peers of replicators and to subscribers. */
  private record Target(
      Host host,
      PushLogSender sender,
      ResumingPushes pushes,
      SubDags subDags,
      BlockRequestTracker requestTracker,
      PeerHeads heads,
      PeerIdentities identities,
      UnshownDocuments unshown)
      implements PushTarget {
    @Override
    public CompletionStage<?> connect(PeerId peer) {
      return host.connect(new PeerAddresses(peer, List.of()));
    }

    @Override
    public CompletionStage<Principal> identity(PeerId peer) {
      return identities.prove(peer);
    }

    @Override
    public CompletionStage<List<Problem>> push(PeerId peer, PushLog log, Duration limit) {
      return pushes.push(peer, log, limit);
    }

    @Override
    public CompletionStage<List<Problem>> unshown(PeerId peer, String collectionId) {
      return host.isConnected(peer) && hasHeadExchange(host, peer)
          ? unshown.request(peer, collectionId, true)
          : CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletionStage<Void> stage(
        PeerId peer, PushLog log, Collection<Cid> last, Duration limit) {
      CompletableFuture<Void> processed = requestTracker.watch(peer, last);
      return sender
          .sendUntil(peer, log, limit, processed)
          .whenComplete((done, failure) -> processed.complete(null));
    }

    @Override
    public CompletionStage<Void> merge(PeerId peer, PushLog log, Duration limit) {
      DocId docId = log.docId();
      return stage(peer, log, log.parts(), limit)
          .thenCompose(
              done ->
                  docId == null
                      ? CompletableFuture.completedFuture(null)
                      : heads.await(peer, docId, log.cid(), limit));
    }

    @Override
    public CompletionStage<Map<DocId, List<Cid>>> heads(PeerId peer, Collection<DocId> docIds) {
      return heads.request(peer, docIds);
    }

    @Override
    public CompletionStage<Void> awaitIdentified(PeerId peer) {
      return subDags.awaitIdentified(peer);
    }

    @Override
    public boolean takesBlocks(PeerId peer) {
      return subDags.isSupportedBy(peer);
    }
  }

  /** Retries pending commits when a peer connects, since it may have what they wait for. */
  private final class ConnectedPeersListener implements ConnectionListener {
    @Override
    public void identified(Connection connection, Set<String> protocols) {
      if (!isClosed && protocols.contains(RpcServer.PROTOCOL)) {
        receiver.retryPendingCommits();
      }
    }
  }
}
