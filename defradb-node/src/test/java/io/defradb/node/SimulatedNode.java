package io.defradb.node;

import io.defradb.crdt.Delta;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.dag.BlockCodec;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.feed.Feed;
import io.defradb.db.merge.DeferredChanges;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.PendingCommit;
import io.defradb.db.merge.Replica;
import io.defradb.db.retention.Retention;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.hub.FleetKeys;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.service.LocalNode;
import io.defradb.identity.Identity;
import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.plain.PlainSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.Transport;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.Problem.Cause;
import io.defradb.replication.Replication;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.Sharing;
import io.defradb.replication.clone.ClonedPeers;
import io.defradb.replication.headexchange.HeadExchange;
import io.defradb.replication.provider.BlockProviders;
import io.defradb.replication.pushlog.PushLog;
import io.defradb.replication.pushlog.PushLogSender;
import io.defradb.replication.rpc.RpcClient;
import io.defradb.replication.service.PeerNetwork;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.service.ReplicationSettings;
import io.defradb.replication.subdag.SubDags;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A node as {@link PeerServices} creates it, with its database, on an in-memory network. It can be
 * killed and restarted with its stored data.
 */
final class SimulatedNode {
  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration MAINTENANCE_PAUSE = Duration.ofSeconds(1);
  private static final List<Duration> RETRIES =
      List.of(Duration.ofSeconds(2), Duration.ofSeconds(5), Duration.ofSeconds(10));

  private final String name;
  private final MemoryNetwork network;
  private final List<PeerAddresses> peers;
  private final boolean isPlain;
  private final Proof proof;
  private final SimulatedDisk disk = new SimulatedDisk();
  private final Random random;
  private final String sdl;
  private final Replica.Protection protection;
  private PrivateKey key;
  private Identity identity;
  private final InstantSource clock;
  private NodeConfig.Topics topics = NodeConfig.Topics.DEFAULT;
  private PeerReach.Settings reach = PeerReach.Settings.DEFAULT;
  private List<Duration> retries = RETRIES;
  private Duration clockOffset = Duration.ZERO;
  private boolean hasHeadExchange = true;
  private boolean hasKeyExchange = true;
  private boolean isIgnoringRights;
  private @Nullable ByteArrayOutputStream sent;
  private @Nullable RunningServices running;
  private Sharing sharing = Sharing.ALL;
  private boolean isForgetting;
  private @Nullable SimulatedRetention background;
  private @Nullable FleetKeys fleetKeys;
  private @Nullable String joinToken;
  private CompletableFuture<Void> joined = new CompletableFuture<>();

  /** The way in which peers determine the author of a node's commits. */
  enum Proof {
    /** Commits are signed, and the node proves its identity. */
    SIGNED,
    /** The node proves its identity. */
    TOLD,
    NONE
  }

  /** The time from one start to the next end. */
  private record RunningServices(
      SimulatedProcess process,
      Replica replica,
      NetworkHost host,
      PeerNetwork network,
      PeerServices services,
      @Nullable FleetServices fleet,
      PushLogSender repeater) {}

  /**
   * Creates a node without starting it.
   *
   * @param sdl its collections
   * @param protection of collections with a policy
   * @param peers to which it connects automatically
   * @param isPlain whether it supports only the reference's protocols
   */
  SimulatedNode(
      MemoryNetwork network,
      String name,
      String sdl,
      Replica.Protection protection,
      List<PeerAddresses> peers,
      boolean isPlain,
      long seed) {
    this(network, name, sdl, protection, peers, isPlain, Proof.TOLD, seed);
  }

  SimulatedNode(
      MemoryNetwork network,
      String name,
      String sdl,
      Replica.Protection protection,
      List<PeerAddresses> peers,
      boolean isPlain,
      Proof proof,
      long seed) {
    this.proof = proof;
    this.network = network;
    this.name = name;
    this.sdl = sdl;
    this.protection = protection;
    this.peers = peers;
    this.isPlain = isPlain;
    this.random = new Random(seed);
    this.key = MemoryHosts.key(name);
    this.identity = Identity.generate(KeyType.ED25519, new Random(seed));
    this.clock = () -> BEGIN.plus(clockOffset).plusNanos(network.schedule().nanoTime());
  }

  void start() {
    var process = new SimulatedProcess(network.schedule(), random);
    var replica =
        new Replica(
            disk.open(process::isAlive),
            sdl,
            WriteRandom.of(random),
            proof == Proof.SIGNED ? identity.privateKey() : null,
            clock,
            protection);
    Transport transport = network.transport(name);
    var host =
        new NetworkHost(
            id(),
            process,
            List.of(sent == null ? transport : new WireTap(transport, sent)),
            List.of(new PlainSecurity(id())),
            new Yamux(YamuxSettings.DEFAULT),
            HostSettings.DEFAULT);
    PeerNetwork met =
        PeerNetwork.over(
            host, key, List.of(MemoryNetwork.address(name)), peers, reach, random, clock);
    FleetServices fleet =
        fleetKeys == null
            ? null
            : new FleetServices(
                replica.database(), new LocalNode(key, identity, true, fleetKeys, () -> -1));
    var services =
        new PeerServices(
            met,
            process.workers(),
            new ReplicationSettings(
                PeerSettings.topics(topics),
                retries,
                new PeerPolicy(identity, proof != Proof.NONE, hasKeyExchange)),
            fleet == null || isIgnoringRights ? sharing : fleet.sharing(),
            key,
            replica.database(),
            replica.events(),
            clock,
            random);
    running =
        new RunningServices(
            process, replica, host, met, services, fleet, new PushLogSender(new RpcClient(host)));
    if (isPlain) {
      List.of(SubDags.PROTOCOL, SubDags.PARTS_PROTOCOL, ClonedPeers.PROTOCOL)
          .forEach(host::removeHandler);
    }
    if (isPlain || !hasHeadExchange) {
      host.removeHandler(HeadExchange.PROTOCOL);
    }
    if (isForgetting) {
      background = new SimulatedRetention(process, replica, clock, random);
      services.links().serve(retention(), erasures());
    }
    if (fleet != null) {
      fleet.attach(services.links(), new Rollout(replica.database()));
      if (joinToken != null) {
        joined = fleet.join(joinToken).toCompletableFuture();
      }
    }
    services.listen();
    if (fleet != null) {
      fleet.start();
      maintain(process, new DeferredChanges(replica.database())::apply);
    }
  }

  /**
   * Runs a task of the engine's maintenance, which a {@link Replica} lacks, until the process ends.
   */
  private static void maintain(SimulatedProcess process, Runnable task) {
    process.schedule(
        MAINTENANCE_PAUSE,
        () -> {
          task.run();
          maintain(process, task);
        });
  }

  /** Runs retention and serves as a keeper, from the next start on. */
  void useRetention() {
    isForgetting = true;
  }

  Retention retention() {
    return Objects.requireNonNull(background).retention;
  }

  Erasures erasures() {
    return Objects.requireNonNull(background).erasures;
  }

  Feed feed() {
    return Objects.requireNonNull(background).feed;
  }

  /** Sets what the node shares outside a fleet, from the next start on. */
  void setSharing(Sharing other) {
    sharing = other;
  }

  /** Lets the node found a fleet, or join with a token, from the next start on. */
  void useFleet(@Nullable String token) {
    fleetKeys = fleetKeys == null ? FleetKeys.inMemory() : fleetKeys;
    joinToken = token;
  }

  /** Shows no certificate and checks none from the next start on, but keeps its keys and data. */
  void leaveFleet() {
    fleetKeys = null;
    joinToken = null;
  }

  /** Sends and accepts everything from the next start on, whatever the description allows. */
  void ignoreOwnRights() {
    isIgnoringRights = true;
  }

  Fleet fleet() {
    return Objects.requireNonNull(running().fleet, "the node uses no fleet").fleet();
  }

  /** Returns the result of the last start's {@link FleetServices#join}. */
  CompletableFuture<Void> joined() {
    return joined;
  }

  /** Stops immediately, like a killed process: unsaved data are lost. */
  void kill() {
    running().process.kill();
    network.crash(name);
    running = null;
  }

  /** Stops gracefully; the end comes a moment later. */
  void stop() {
    Optional.ofNullable(running().fleet).ifPresent(FleetServices::close);
    running().services.close();
    network.schedule().runFor(Duration.ofMillis(20));
    kill();
  }

  boolean isRunning() {
    return running != null;
  }

  private RunningServices running() {
    if (running == null) {
      throw new IllegalStateException(name + " does not run");
    }
    return running;
  }

  String name() {
    return name;
  }

  PeerId id() {
    return PeerId.of(key.publicKey());
  }

  /** Returns the identity that the node proves to peers. */
  String did() {
    return identity.did();
  }

  PeerAddresses addresses() {
    return new PeerAddresses(id(), List.of(MemoryNetwork.address(name)));
  }

  SimulatedDisk disk() {
    return disk;
  }

  Replica replica() {
    return running().replica;
  }

  Replication replication() {
    return running().services.replication();
  }

  NetworkHost host() {
    return running().host;
  }

  Set<String> rpcMethods() {
    return running().services.rpcMethods();
  }

  BlockProviders providers() {
    return running().network.providers();
  }

  /** Returns the message for one of its own commits. */
  PushLog pushLog(Cid cid, String collection) {
    Bytes block = replica().raw(cid);
    Delta delta = BlockCodec.decode(block.toArray()).delta();
    DocId docId = delta instanceof Delta.Composite composite ? composite.docId() : null;
    return new PushLog(docId, cid, replica().collectionId(collection), id(), block);
  }

  /** Sends a commit in addition to the node's own activity. */
  void repeat(PushLog log, PeerId to) {
    running().repeater.send(to, log, Duration.ofSeconds(10));
  }

  /**
   * Returns the node as a replicator target. {@code isTrusted}: whether it receives protected
   * documents, too.
   */
  ReplicatorTarget asTarget(boolean isTrusted) {
    return new ReplicatorTarget(
        new PeerInfo(id().toString(), List.of(MemoryNetwork.address(name).toString())),
        List.of(),
        List.of(),
        isTrusted);
  }

  /** Sets the topics to use from the next start on. */
  void setTopics(NodeConfig.Topics other) {
    topics = other;
  }

  /** Sets the use of relays from the next start on. */
  void setReach(PeerReach.Settings other) {
    reach = other;
  }

  /** Sets the pauses between retries from the next start on. */
  void setRetries(List<Duration> other) {
    retries = other;
  }

  /** Uses another node's peer key from the next start on, like a copy of its device. */
  void useKeyOf(SimulatedNode other) {
    key = other.key;
  }

  /** Uses another node's identity from the next start on. */
  void useIdentityOf(SimulatedNode other) {
    identity = other.identity;
  }

  /** Sets how far this node's clock is ahead of those of the others. */
  void setClockOffset(Duration offset) {
    clockOffset = offset;
  }

  /** Serves no head exchange from the next start on, like version 0.1.0. */
  void removeHeadExchange() {
    hasHeadExchange = false;
  }

  /** Sets whether the node requests and serves keys from the next start on. */
  void setKeyExchange(boolean isOn) {
    hasKeyExchange = isOn;
  }

  long countProblems(Cause cause) {
    return running().services.countProblems(cause);
  }

  /** Copies every byte that the node sends, from the next start on. */
  void copySentBytesTo(ByteArrayOutputStream copy) {
    sent = copy;
  }

  /** Sets the identity to use from the next start on. */
  void setIdentity(Identity other) {
    identity = other;
  }

  /** Returns the number of commits rejected because of their signers. */
  long refusedCommits() {
    return running().services.refusedCommits();
  }

  /** Returns the received commits that are not complete yet. */
  List<PendingCommit> pendingCommits() {
    return new MergeQueue(replica().database(), Runnable::run, clock, 1).pendingCommits();
  }

  /** Returns whether all targets of its replicators have received everything. */
  boolean isCaughtUp() {
    return replication().status().stream()
        .allMatch(peer -> peer.lag() == 0 && peer.owedDocuments() == 0);
  }
}
