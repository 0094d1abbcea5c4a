package io.defradb.replication.service;

import io.defradb.crypto.PrivateKey;
import io.defradb.db.Database;
import io.defradb.db.account.Notice;
import io.defradb.engine.DaemonThreads;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BitswapStats;
import io.defradb.libp2p.protocol.gossipsub.GossipStats;
import io.defradb.libp2p.transport.websocket.UpgradedConnection;
import io.defradb.logging.Loggers;
import io.defradb.replication.Replication;
import io.defradb.replication.gate.AdmittedPeers;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.job.antientropy.HeadExchange;
import io.defradb.replication.job.antientropy.SubscribedDocumentSync;
import io.defradb.replication.job.provider.BlockProviders;
import io.defradb.replication.job.provider.PendingCommitSearch;
import io.defradb.replication.job.provider.ProvidedHeads;
import io.defradb.replication.job.provider.TopicPeers;
import io.defradb.replication.protocol.identity.ClonedPeers;
import io.defradb.replication.protocol.push.PushLogReceiver;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Workers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * Wires, starts and closes the peer-to-peer half of a node: the libp2p network and all services
 * that replicate the database over it. Users control them through {@link #replication}.
 */
public final class PeerServices implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration FIRST_DIAL_TIMEOUT = Duration.ofSeconds(2);
  private static final int WORKERS_MIN = 2;

  private final PeerNetwork network;
  private final LinkServices links;
  private final AnnouncingServices announcing;
  private final NodeAdmission admission;
  private final Replication replication;

  /**
   * Creates the services on a network and workers, which are closed with them. No peer is contacted
   * before {@link #listen}.
   */
  public PeerServices(
      PeerNetwork network,
      ExecutorService workers,
      ReplicationSettings config,
      Supplier<PeerRules> rules,
      PrivateKey key,
      ServedDatabase database,
      InstantSource clock,
      RandomGenerator random) {
    this.network = network;
    var context =
        new PeerContext(
            network.host(),
            workers,
            config,
            rules,
            key,
            database,
            clock,
            random,
            new Scheduler(network.host().loop(), workers, random));
    links = new LinkServices(context, false);
    announcing = new AnnouncingServices(links);
    admission = new NodeAdmission(network, links);
    replication = new PeerReplication(network, links, admission);
  }

  /**
   * Lets the admissions, which supply the rules, see the named peers. Call it before {@link
   * #listen}.
   */
  public void attach(AdmittedPeers admitted) {
    admission.attach(admitted);
  }

  /** Creates the threads that read and write the store for peers. */
  public static ExecutorService newWorkers() {
    int count = Math.max(WORKERS_MIN, Runtime.getRuntime().availableProcessors());
    return new Workers(count, DaemonThreads::new);
  }

  private void startMaintenance() {
    PeerContext context = links.context;
    ReceivingServices receiving = links.receiving;
    Host host = network.host();
    Database database = context.database();
    BlockProviders providers = network.providers();
    var providedHeads =
        new ProvidedHeads(database, context.rules(), providers, host.loop()::nanoTime);
    var polling =
        new SubscribedDocumentSync(
            links.transport.heads, receiving.documentSync, this::peersWithoutHeadExchange);
    var topicPeers = new TopicPeers(receiving.subscriptions::topicNames, providers, host);
    var pending =
        new PendingCommitSearch(database, receiving.merges, providers, host, context.clock());
    links.start();
    context.maintain("Loading the peer certificate", network::refreshCertificate);
    context.maintain("Updating subscriptions", receiving.subscriptions::updateDocuments);
    context.maintain("Fetching subscribed documents", polling::fetchNext);
    maintainDht(
        "Announcing heads",
        () -> {
          if (!hasOnlyReplicatingPeer()) {
            providedHeads.announce();
          }
        });
    maintainDht("Searching for subscribers", topicPeers::search);
    maintainDht("Searching for pending commits", pending::search);
  }

  /** Runs a job only while every connected peer may learn the keys that it names in the DHT. */
  private void maintainDht(String name, Runnable job) {
    links.context.maintain(
        name,
        () -> {
          if (!links.context.rules().get().needsAdmissions()) {
            job.run();
          }
        });
  }

  /**
   * Binds the addresses and resumes stored subscriptions and replicators. Throws {@code
   * ADDRESS_IN_USE}.
   */
  public void listen() {
    network.listen();
    if (links.context.settings().topics() != null) {
      LOG.info("Starting internal broadcaster for pubsub network");
    }
    links.receiving.start();

    links.receiving.subscriptions.rejoin();
    if (!links.receiving.subscriptions.topicNames().isEmpty()) {
      network.peersExpected().complete(null);
    }
    links.pushing.replicators.start();
    startMaintenance();
  }

  /**
   * Waits briefly for the configured peers, so that they receive the first changes and
   * subscriptions.
   */
  public void awaitPeers() {
    network.awaitPeers(FIRST_DIAL_TIMEOUT);
  }

  /** Loads the certificate of secure WebSockets again if its files have changed. Blocks. */
  public void refreshCertificate() {
    network.refreshCertificate();
  }

  /**
   * Warms up TLS once peers are expected: a peer has connected, or subscriptions exist. A node
   * without peers saves the time and the memory.
   */
  public void warmUpForPeers(Executor thread) {
    var _ = network.peersExpected().thenRunAsync(network::warmUp, thread);
  }

  /** Returns whether only one peer is connected, and batches carry the commits between the two. */
  private boolean hasOnlyReplicatingPeer() {
    List<PeerId> peers = network.host().connectedPeers();
    return peers.size() == 1
        && (links.receiving.batches.isReceivingFrom(peers.getFirst())
            || links.pushing.replicators.peers().contains(peers.getFirst())
                && links.pushing.target.takesBatches(peers.getFirst()));
  }

  private List<PeerId> peersWithoutHeadExchange() {
    Host host = network.host();
    return host.connectedPeers().stream()
        .filter(peer -> !HeadExchange.isSupportedBy(host, peer))
        .toList();
  }

  /** Returns the peer-to-peer operations for users. */
  public Replication replication() {
    return replication;
  }

  /** Returns the services with which a fleet keeps this node in sync with its hubs. */
  public LinkServices links() {
    return links;
  }

  /** Returns the number of open connections. */
  public int connections() {
    return network.host().connections().size();
  }

  /** Returns the number of commits that wait for blocks or keys. Reads the store. */
  public int countPendingCommits() {
    return links.receiving.receiver.countPendingCommits();
  }

  /** See {@link PushLogReceiver#countOverloadRejections}. */
  public long refusedLogs() {
    return links.receiving.receiver.countOverloadRejections()
        + links.receiving.batches.countOverloadRejections();
  }

  /** See {@link PushLogReceiver#countUnauthorizedCommits}. */
  public long refusedCommits() {
    return links.countRejectedCommits();
  }

  /** See {@link PushLogReceiver#countProblems} and {@link ClonedPeers#count}. */
  public long countProblems(Notice cause) {
    return cause == Notice.CLONED_PEER
        ? links.pushing.clones.count()
        : links.receiving.receiver.countProblems(cause);
  }

  public GossipStats gossipStats() {
    return links.transport.stats;
  }

  /** See {@link RequestReplyTopics#unanswered}. */
  public long unansweredMessages() {
    return links.transport.topics.unanswered();
  }

  public BitswapStats bitswapStats() {
    return links.transport.bitswap.stats();
  }

  /** Disconnects from all peers. Acknowledged commits are stored. */
  @Override
  public void close() {
    announcing.close();
    links.close(network::close);
  }

  /** Accepts a peer whose WebSocket the HTTP server has received. Call it on that event loop. */
  public void adopt(UpgradedConnection connection) {
    network.adopt(connection);
  }
}
