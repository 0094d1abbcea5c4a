package io.defradb.replication.testing;

import io.defradb.crdt.Delta;
import io.defradb.dag.BlockCodec;
import io.defradb.db.DocumentSummary;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.PendingCommit;
import io.defradb.db.merge.PolicyMerges;
import io.defradb.db.merge.Replica;
import io.defradb.db.retention.summary.SummaryReader;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.heap.PeerMemory;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.job.replicator.FilterCompiler;
import io.defradb.replication.job.replicator.PushTarget;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.protocol.identity.PeerIdentities;
import io.defradb.replication.protocol.push.KeySource;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.PushLogReceiver;
import io.defradb.replication.protocol.push.PushLogSender;
import io.defradb.replication.protocol.push.PushLogServer;
import io.defradb.replication.protocol.push.RemovedHistory;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.replication.service.ProtocolRegistry;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A database with peers on an in-memory network. All nodes share one schedule, determined by the
 * seed.
 */
public final class MemoryNode {
  private final MemoryHosts hosts;
  private final NetworkHost host;
  private final Replica replica;
  private final Scheduler scheduler;
  private final SubDags subDags;
  private final MergeQueue merges;
  private final PushLogReceiver receiver;
  private final PushLogSender sender;
  private Replicators replicators;

  public MemoryNode(MemoryHosts hosts, String name, String sdl) {
    this(hosts, name, new Replica(sdl, WriteRandom.of(new Random(name.hashCode())), null));
  }

  /** Creates a node with an existing database. */
  public MemoryNode(MemoryHosts hosts, String name, Replica replica) {
    this(hosts, name, replica, host -> KeySource.NONE);
  }

  /** Creates a node. {@code keys} provides the keys of encrypted commits. */
  public MemoryNode(
      MemoryHosts hosts, String name, Replica replica, Function<NetworkHost, KeySource> keys) {
    this(hosts, name, replica, keys, PeerMemory.ofProcess());
  }

  /** Creates a node that fetches and merges within {@code memory}. */
  public MemoryNode(
      MemoryHosts hosts,
      String name,
      Replica replica,
      Function<NetworkHost, KeySource> keys,
      PeerMemory memory) {
    this.hosts = hosts;
    this.replica = replica;
    host = hosts.host(name);
    var workers = host.loop();
    scheduler = new Scheduler(host.loop(), workers, new Random(name.hashCode()));
    merges = PolicyMerges.queue(replica.database(), workers, InstantSource.system(), memory);
    var client = new RpcClient(host);
    var identities =
        new PeerIdentities(client, host.id(), null, InstantSource.system(), peer -> false);
    ProtocolRegistry protocols = TestGates.registry(replica, host);
    var exchange = protocols.serveBitswap(blocks -> blocks);
    subDags = new SubDags(host, new FlowPacer(() -> FlowSettings.DEFAULT, () -> 0));
    subDags.servers().forEach(protocols::serve);
    receiver =
        new PushLogReceiver(
            replica.database(),
            merges,
            exchange,
            subDags,
            keys.apply(host),
            identities::prove,
            new NoKeeper(),
            scheduler,
            new Warnings(replica.database(), scheduler, InstantSource.system()),
            host.id(),
            () -> OpenRules.DEFAULT);
    protocols.serve(identities);
    protocols.serve(
        new PushLogServer(
            receiver, (peer, id) -> CompletableFuture.completedFuture(id), peer -> false));
    sender = new PushLogSender(client);
    replicators = newReplicators();
    Identify.serve(host, MemoryHosts.key(name), "test", InstantSource.system());
  }

  private Replicators newReplicators() {
    return replicators(new Target());
  }

  /** Returns further replicators that push to the given target; the test closes them. */
  public Replicators replicators(PushTarget target) {
    return new Replicators(
        replica.database(),
        host,
        target,
        replica.events(),
        new Reconcilers(host, scheduler),
        scheduler,
        InstantSource.system(),
        List.of(Duration.ofSeconds(30), Duration.ofMinutes(1)),
        FilterCompiler.UNSUPPORTED);
  }

  private final class Target implements PlainTarget {
    @Override
    public CompletionStage<List<Problem>> push(PeerId peer, PushLog log, Duration limit) {
      return sender.send(peer, log, limit);
    }

    @Override
    public CompletionStage<Void> stage(
        PeerId peer, PushLog log, Collection<Cid> last, Duration limit) {
      return sender.send(peer, log, limit).thenAccept(problems -> {});
    }

    @Override
    public CompletionStage<Void> merge(PeerId peer, PushLog log, Duration limit) {
      return sender.send(peer, log, limit).thenAccept(problems -> {});
    }

    @Override
    public CompletionStage<Map<DocId, List<Cid>>> heads(PeerId peer, Collection<DocId> docIds) {
      return CompletableFuture.completedFuture(Map.of());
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

  /** Restarts the database and the replicators from the stored data. */
  public void restart() {
    replicators.close();
    replica.restart();
    replicators = newReplicators();
    replicators.start();
  }

  public NetworkHost host() {
    return host;
  }

  public Replica replica() {
    return replica;
  }

  public PushLogReceiver receiver() {
    return receiver;
  }

  /** Returns the received commits that could not be applied yet. */
  public List<PendingCommit> pendingCommits() {
    return merges.pending().all();
  }

  public Replicators replicators() {
    return replicators;
  }

  public void connect(MemoryNode other) {
    hosts.await(host.connect(MemoryHosts.addresses(other.host)));
  }

  /** Pushes one commit to a peer. */
  public CompletionStage<Void> push(Cid tip, MemoryNode to, String collectionId) {
    Delta delta = BlockCodec.decode(replica.raw(tip).toArray()).delta();
    DocId docId = delta instanceof Delta.Composite composite ? composite.docId() : null;
    return sender
        .send(
            to.host.id(),
            new PushLog(docId, tip, collectionId, host.id(), replica.raw(tip)),
            Duration.ofSeconds(10))
        .thenAccept(problems -> {});
  }

  /** Pushes everything to a peer that has the same collection. */
  public void pushAll(MemoryNode to, String collection) {
    String collectionId = to.replica.collectionId(collection);
    replica.tips().keySet().forEach(tip -> hosts.await(push(tip, to, collectionId)));
  }

  public boolean isEqualTo(MemoryNode other) {
    return replica.heads().equals(other.replica.heads())
        && replica.state().equals(other.replica.state());
  }

  /** Knows no keeper, so commits that need removed history fail. */
  private static final class NoKeeper implements RemovedHistory {
    @Override
    public CompletionStage<Void> prepare(
        CollectionVersion collection, DocId docId, Cid commit, PeerId from) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Verdict> classifyBlocks(
        CollectionVersion collection, DocId docId, Set<Cid> possiblyPruned, Set<Cid> unavailable) {
      return CompletableFuture.completedFuture(Verdict.NONE);
    }

    @Override
    public CompletionStage<DocumentSummary> summary(
        CollectionVersion collection, DocId docId, Cid commit, PeerId from, boolean isNewest) {
      return CompletableFuture.failedFuture(SummaryReader.unavailable());
    }
  }
}
