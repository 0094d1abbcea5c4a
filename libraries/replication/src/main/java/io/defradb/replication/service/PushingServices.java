package io.defradb.replication.service;

import io.defradb.dag.SignatureCheck;
import io.defradb.db.Database;
import io.defradb.db.retention.Retention;
import io.defradb.db.retention.RetentionPeers;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.gate.changes.ChangeReader;
import io.defradb.replication.gate.reader.KeeperReader;
import io.defradb.replication.job.erasure.ErasureExchange;
import io.defradb.replication.job.replicator.PushTarget;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.job.restore.CommitRecovery;
import io.defradb.replication.job.restore.CommitReturn;
import io.defradb.replication.job.restore.KeyWarnings;
import io.defradb.replication.job.restore.LostWrites;
import io.defradb.replication.job.restore.MemberWrites;
import io.defradb.replication.job.restore.SignedHeads;
import io.defradb.replication.job.restore.TruncatedHistories;
import io.defradb.replication.job.retention.AbsentReaders;
import io.defradb.replication.job.retention.FetchFilter;
import io.defradb.replication.job.retention.KeeperAudit;
import io.defradb.replication.job.retention.NetworkRetention;
import io.defradb.replication.protocol.batch.BatchSender;
import io.defradb.replication.protocol.headexchange.CheckClient;
import io.defradb.replication.protocol.identity.ClonedPeers;
import io.defradb.replication.protocol.identity.PeerIdentities;
import io.defradb.replication.protocol.keeper.KeeperServer;
import io.defradb.replication.protocol.pull.PullServer;
import io.defradb.replication.protocol.push.PushLogSender;
import io.defradb.replication.protocol.push.ResumingPushes;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Creates and closes the replicators, and the services that need them: recovery of lost commits,
 * retention and erasure.
 */
final class PushingServices implements AutoCloseable {

  final PushTarget target;
  final Replicators replicators;
  final CommitRecovery recovery;
  final TruncatedHistories truncated;
  final MemberWrites memberWrites;
  private final EventBus.Subscription logGrowth;
  final ClonedPeers clones;
  private final PeerIdentities identities;
  final ChangeReader changes;
  final ErasureExchange erasure;
  final KeeperAudit audit;
  private final Retention retention;
  private final NetworkRetention keepers;
  private volatile Runnable onPolicy = () -> {};

  PushingServices(PeerContext context, TransportServices transport, ReceivingServices receiving) {
    Host host = context.host();
    Database database = context.database();
    Executor workers = context.workers();
    String did = context.settings().policy().did();
    identities = transport.identities;
    clones = ClonedPeers.watch(host, context.random());
    var sender = new PushLogSender(transport.client);
    var checks = new CheckClient(receiving.headExchange.protocol());
    target =
        new HostPushTarget(
            host,
            sender,
            new ResumingPushes(host, sender, transport.subDags),
            transport.subDags,
            transport.requestTracker,
            transport.heads,
            identities,
            receiving.unapplied,
            transport.views,
            new BatchSender(host, transport.pacer),
            transport.pacer,
            checks,
            receiving.warnings,
            context.clock(),
            this::awaitStart,
            this::mayRepeatLost);

    replicators =
        new Replicators(
            database,
            host,
            target,
            context.events(),
            transport.reconcilers,
            context.scheduler(),
            context.clock(),
            context.settings().retryIntervals(),
            transport.filters);
    var own = new FetchFilter(receiving.returns, null, context.clock(), FetchFilter.Source.OWN);
    LostWrites lostWrites = LostWrites.atStart(database, receiving.warnings, did);
    var commitReturn =
        new CommitReturn(
            database,
            transport.views,
            own,
            receiving.rights,
            replicators,
            lostWrites,
            List.of(),
            workers);
    truncated =
        new TruncatedHistories(
            host,
            commitReturn,
            new KeyWarnings(database, receiving.warnings, checks),
            context.scheduler());
    recovery =
        new CommitRecovery(
            database,
            host,
            replicators,
            receiving.sentCommits,
            new SignedHeads(
                database,
                transport.views,
                transport.heads,
                transport.bitswap,
                replicators,
                did,
                new SignatureCheck(),
                workers),
            commitReturn,
            context.scheduler());
    host.listen(recovery);
    memberWrites =
        new MemberWrites(
            database,
            context.served().feedId(),
            () -> transport.views.rules().members().isHub(host.id()),
            () -> transport.views.rules().members(),
            context.clock(),
            recovery,
            lostWrites,
            context.scheduler());
    logGrowth = context.events().subscribe(advanced -> memberWrites.request());
    changes =
        new ChangeReader(
            host,
            transport.gate,
            transport.pacer,
            context.events(),
            context.scheduler(),
            context.clock());
    retention = context.served().retention();
    erasure =
        new ErasureExchange(
            host,
            context.key(),
            database,
            context.served().erasures(),
            transport.views,
            replicators,
            context.scheduler(),
            receiving.warnings);
    audit =
        new KeeperAudit(
            host,
            database,
            transport.reconcilers,
            erasure::awaitOrders,
            context.scheduler(),
            context.clock());
    host.listen(audit);
    keepers =
        new NetworkRetention(
            host,
            database,
            replicators,
            audit,
            new AbsentReaders(host, transport.views),
            () -> transport.views.rules().members(),
            recovery::holdsEvictions,
            recovery::restoredSeq,
            truncated::hold,
            () -> onPolicy.run());
    erasure.start();
    var keeper =
        new KeeperServer(
            new KeeperReader(retention.keeper(), context.clock()),
            receiving.returns.fetcher(),
            audit::noteRemoval);
    List.of(clones, new PullServer(changes), keeper, erasure.server())
        .forEach(transport.protocols::serve);
  }

  /** Sets the listener for changes of the keepers. It may read the store. */
  void onPolicy(Runnable listener) {
    onPolicy = listener;
  }

  /** Lets retention dial its keepers. A fleet must check the host's connections by now. */
  void connectRetention() {
    retention.connect(keepers);
    audit.request();
  }

  private CompletionStage<?> awaitStart(PeerId peer) {
    return recovery.awaitStart(peer);
  }

  private boolean mayRepeatLost(long seq) {
    return recovery.mayRepeatLost(seq);
  }

  /** Returns the progress of each replicator, with the problems of its peer's identity. */
  List<PeerStatus> status() {
    return replicators.status().stream().map(this::withPeerProblem).toList();
  }

  private PeerStatus withPeerProblem(PeerStatus status) {
    PeerId peer = PeerId.parse(status.peerId());
    return clones
        .problem(peer)
        .or(() -> identities.problem(peer))
        .map(status::withProblem)
        .orElse(status);
  }

  @Override
  public void close() {
    logGrowth.close();
    changes.close();
    replicators.close();
    retention.connect(RetentionPeers.NONE);
    erasure.close();
  }
}
