package io.defradb.replication.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.crdt.Delta;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.dag.BlockCodec;
import io.defradb.db.account.Notice;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.feed.Feed;
import io.defradb.db.local.LocalRecordRules;
import io.defradb.db.merge.PendingCommit;
import io.defradb.db.merge.PolicyMerges;
import io.defradb.db.merge.Replica;
import io.defradb.db.retention.Retention;
import io.defradb.db.verify.Finding;
import io.defradb.db.verify.Verifier;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.engine.SyncThread;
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
import io.defradb.replication.Replication;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.gate.AdmittedPeers;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.job.provider.BlockProviders;
import io.defradb.replication.job.retention.DocumentReturns;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.identity.ClonedPeers;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.PushLogSender;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.replication.service.PeerNetwork;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.service.ReplicationSettings;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node as {@link PeerServices} creates it, with its database, on an in-memory network. It can be
 * killed and restarted with its stored data.
 */
public class SimulatedNode {
  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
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
  private boolean namesRuns = true;
  private boolean signs = true;
  private PrivateKey key;
  private Identity identity;
  private final InstantSource clock;
  private ReplicationSettings.Topics topics = ReplicationSettings.Topics.DEFAULT;
  private PeerReach.Settings reach = PeerReach.Settings.DEFAULT;
  private List<Duration> retries = RETRIES;
  private Duration clockOffset = Duration.ZERO;
  private boolean hasHeadExchange = true;
  private boolean hasKeyExchange = true;
  private @Nullable ByteArrayOutputStream sent;
  private @Nullable RunningServices running;

  /** The current process, also if its start has failed before the services were created. */
  private @Nullable SimulatedProcess started;

  private Supplier<PeerRules> rules = () -> OpenRules.DEFAULT;
  private boolean hasAdmissions;
  private boolean isAlone;
  private @Nullable AdmittedPeers admitted;
  private boolean isForgetting;
  private @Nullable SimulatedRetention background;

  /** The way in which peers determine the author of a node's commits. */
  public enum Proof {
    /** Commits are signed, and the node proves its identity. */
    SIGNED,
    /** The node proves its identity. */
    TOLD,
    NONE
  }

  /** The time from one start to the next end. */
  private record RunningServices(
      Replica replica,
      NetworkHost host,
      PeerNetwork network,
      PeerServices services,
      PushLogSender repeater) {}

  /**
   * Creates a node without starting it.
   *
   * @param sdl its collections
   * @param protection of collections with a policy
   * @param peers to which it connects automatically
   * @param isPlain whether it supports only the reference's protocols
   */
  public SimulatedNode(
      MemoryNetwork network,
      String name,
      String sdl,
      Replica.Protection protection,
      List<PeerAddresses> peers,
      boolean isPlain,
      long seed) {
    this(network, name, sdl, protection, peers, isPlain, Proof.TOLD, seed);
  }

  public SimulatedNode(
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

  public void start() {
    var process = new SimulatedProcess(network.schedule(), random);
    started = process;
    var replica =
        new Replica(
            disk.open(process::isAlive),
            sdl,
            namesRuns ? WriteRandom.of(random) : withoutRuns(WriteRandom.of(random)),
            proof == Proof.SIGNED && signs ? identity.privateKey() : null,
            clock,
            protection);
    Transport own = network.transport(name);
    Transport tapped = sent == null ? own : new WireTap(own, sent);
    var host =
        new NetworkHost(
            id(),
            process,
            List.of(isAlone ? new DistantTransport(tapped) : tapped),
            List.of(new PlainSecurity(id())),
            new Yamux(YamuxSettings.DEFAULT),
            HostSettings.DEFAULT);
    PeerNetwork met =
        PeerNetwork.over(
            host, key, List.of(MemoryNetwork.address(name)), peers, reach, random, clock);
    background =
        new SimulatedRetention(
            process, replica, clock, isForgetting ? random : new Random(name.hashCode()));
    Supplier<PeerRules> created = createRules(replica, key, identity);
    admitted = hasAdmissions ? new AdmittedPeers(replica.database(), host, created) : null;
    var services =
        new PeerServices(
            met,
            process.workers(),
            new ReplicationSettings(
                topics, retries, new PeerPolicy(identity, proof != Proof.NONE, hasKeyExchange)),
            admitted == null ? created : admitted::rules,
            key,
            background.served,
            clock,
            random);
    Optional.ofNullable(admitted).ifPresent(services::attach);
    running =
        new RunningServices(replica, host, met, services, new PushLogSender(new RpcClient(host)));
    if (isPlain) {
      List.of(
              SubDags.PROTOCOL,
              SubDags.PARTS_PROTOCOL,
              ClonedPeers.PROTOCOL,
              KeeperCalls.PROTOCOL,
              "/defradb-jvm/erasure/1.0.0")
          .forEach(host::removeHandler);
    }
    if (isPlain || !hasHeadExchange) {
      host.removeHandler(ExchangeProtocol.ID);
      host.removeHandler(ExchangeProtocol.CHECK_ID);
    }
    if (isForgetting) {
      background.scheduleRound();
    }
    scheduleSync(process, replica);
    listen(services, process);
  }

  private static void scheduleSync(SimulatedProcess process, Replica replica) {
    process.schedule(
        SyncThread.PERIOD,
        () -> {
          scheduleSync(process, replica);
          replica.database().sync();
        });
  }

  /** Returns what the node shares from this start on. A subclass creates its services here. */
  protected Supplier<PeerRules> createRules(Replica replica, PrivateKey key, Identity identity) {
    return rules;
  }

  /** Lets the node listen. A subclass attaches and starts its services here. */
  protected void listen(PeerServices services, SimulatedProcess process) {
    services.listen();
  }

  /** Runs the background work of retention and erasure, from the next start on. */
  public void useRetention() {
    isForgetting = true;
  }

  public Retention retention() {
    return Objects.requireNonNull(background).retention;
  }

  public Erasures erasures() {
    return Objects.requireNonNull(background).erasures;
  }

  public Feed feed() {
    return Objects.requireNonNull(background).feed;
  }

  /**
   * Uses the default rules of a server from the next start on, instead of the open ones.
   *
   * @param isAloneOnItsMachine whether all peers count as peers on other machines
   */
  public void useAdmissions(boolean isAloneOnItsMachine) {
    hasAdmissions = true;
    isAlone = isAloneOnItsMachine;
  }

  public AdmittedPeers admitted() {
    return Objects.requireNonNull(admitted);
  }

  /** Sets what the node shares outside a fleet, from the next start on. */
  public void setRules(Supplier<PeerRules> other) {
    rules = other;
  }

  /** Stops immediately, like a killed process: unsaved data are lost. */
  public void kill() {
    Objects.requireNonNull(started, name + " does not run").kill();
    started = null;
    network.crash(name);
    running = null;
  }

  /**
   * Stops like a machine that loses its power. All unsynced writes vanish; they are at most {@link
   * SyncThread#PERIOD} old.
   */
  public void cutPower() {
    kill();
    disk.cutPower(0);
  }

  /** Stops gracefully; the end comes a moment later. */
  public void stop() {
    running().services.close();
    network.schedule().runFor(Duration.ofMillis(20));
    if (isRunning()) { // a fault can have killed it meanwhile
      replica().database().sync();
      kill();
    }
  }

  public boolean isRunning() {
    return running != null;
  }

  private RunningServices running() {
    if (running == null) {
      throw new IllegalStateException(name + " does not run");
    }
    return running;
  }

  public String name() {
    return name;
  }

  public PeerId id() {
    return PeerId.of(key.publicKey());
  }

  /** Returns the identity that the node proves to peers. */
  public String did() {
    return identity.did();
  }

  public PeerAddresses addresses() {
    return new PeerAddresses(id(), List.of(MemoryNetwork.address(name)));
  }

  public SimulatedDisk disk() {
    return disk;
  }

  public Replica replica() {
    return running().replica;
  }

  public Replication replication() {
    return running().services.replication();
  }

  public DocumentReturns returns() {
    return running().services.links().returns();
  }

  public NetworkHost host() {
    return running().host;
  }

  /** Returns the descriptors of the protocols that the node serves. */
  public List<Protocol<?, ?>> protocols() {
    return running().services.links().protocols().protocols();
  }

  public BlockProviders providers() {
    return running().network.providers();
  }

  /** Returns the message for one of its own commits. */
  public PushLog pushLog(Cid cid, String collection) {
    Bytes block = replica().raw(cid);
    Delta delta = BlockCodec.decode(block.toArray()).delta();
    DocId docId = delta instanceof Delta.Composite composite ? composite.docId() : null;
    return new PushLog(docId, cid, replica().collectionId(collection), id(), block);
  }

  /** Sends a commit in addition to the node's own activity. */
  public void repeat(PushLog log, PeerId to) {
    running().repeater.send(to, log, Duration.ofSeconds(10));
  }

  /**
   * Returns the node as a replicator target. {@code isTrusted}: whether it receives protected
   * documents, too.
   */
  public ReplicatorTarget asTarget(boolean isTrusted) {
    return new ReplicatorTarget(
        new PeerInfo(id().toString(), List.of(MemoryNetwork.address(name).toString())),
        List.of(),
        List.of(),
        isTrusted);
  }

  /** Sets the topics to use from the next start on. */
  public void setTopics(ReplicationSettings.Topics other) {
    topics = other;
  }

  /** Sets the use of relays from the next start on. */
  public void setReach(PeerReach.Settings other) {
    reach = other;
  }

  /** Sets the pauses between retries from the next start on. */
  public void setRetries(List<Duration> other) {
    retries = other;
  }

  /** Uses another node's peer key from the next start on, like a copy of its device. */
  public void useKeyOf(SimulatedNode other) {
    key = other.key;
  }

  /** Uses another node's identity from the next start on. */
  public void useIdentityOf(SimulatedNode other) {
    identity = other.identity;
  }

  /** Sets how far this node's clock is ahead of those of the others. */
  public void setClockOffset(Duration offset) {
    clockOffset = offset;
  }

  /** Serves no head exchange from the next start on, like a Go node. */
  public void removeHeadExchange() {
    hasHeadExchange = false;
  }

  /** Leaves the node's commits unsigned from the next start. */
  public void removeSignatures() {
    signs = false;
  }

  /** Lets the increments name no run from the next start, as in the Go node. */
  public void removeRuns() {
    namesRuns = false;
  }

  private static WriteRandom withoutRuns(WriteRandom random) {
    return new WriteRandom() {
      @Override
      public long counterNonce() {
        return random.counterNonce();
      }

      @Override
      public byte[] encryptionKey(DocId docId, String fieldName) {
        return random.encryptionKey(docId, fieldName);
      }

      @Override
      public byte[] encryptionNonce() {
        return random.encryptionNonce();
      }
    };
  }

  /** Sets whether the node requests and serves keys from the next start on. */
  public void setKeyExchange(boolean isOn) {
    hasKeyExchange = isOn;
  }

  public long countProblems(Notice cause) {
    return running().services.countProblems(cause);
  }

  /** Copies every byte that the node sends, from the next start on. */
  public void copySentBytesTo(ByteArrayOutputStream copy) {
    sent = copy;
  }

  /** Sets the identity to use from the next start on. */
  public void setIdentity(Identity other) {
    identity = other;
  }

  /** Returns the number of commits rejected because of their signers. */
  public long refusedCommits() {
    return running().services.refusedCommits();
  }

  /** Returns the received commits that are not complete yet. */
  public List<PendingCommit> pendingCommits() {
    return PolicyMerges.queue(replica().database(), Runnable::run, clock, 1).pending().all();
  }

  /** Verifies the content of the node's store. */
  public void assertIntact() {
    assertIntact(any -> false);
  }

  /** Verifies the content of the node's store, in which some findings are right. */
  public void assertIntact(Predicate<Finding> isExpected) {
    List<Finding> findings = new ArrayList<>();
    new Verifier(findings::add, 0).checkContent(replica().storeDatabase());
    findings.removeIf(isExpected);
    assertThat(findings).as("damage of %s", name).isEmpty();
    LocalRecordRules.check(replica().database());
  }

  /** Returns whether all targets of its replicators have received everything. */
  public boolean isCaughtUp() {
    return replication().status().stream()
        .allMatch(peer -> peer.lag() == 0 && peer.owedDocuments() == 0);
  }
}
