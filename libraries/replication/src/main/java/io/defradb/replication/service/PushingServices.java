package io.defradb.replication.service;

import io.defradb.db.Database;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.access.PeerIdentities;
import io.defradb.replication.batch.BatchSender;
import io.defradb.replication.clone.ClonedPeers;
import io.defradb.replication.pull.PageReader;
import io.defradb.replication.pull.PullServer;
import io.defradb.replication.pushlog.PushLogSender;
import io.defradb.replication.pushlog.ResumingPushes;
import io.defradb.replication.replicator.FilterCompiler;
import io.defradb.replication.replicator.PushTarget;
import io.defradb.replication.replicator.Replicators;
import io.defradb.replication.restore.CommitRecovery;
import io.defradb.replication.restore.CommitReturn;
import io.defradb.replication.restore.SignedHeads;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Creates and closes the replicators, the server for pulls, and the recovery of lost commits from
 * their targets.
 */
final class PushingServices implements AutoCloseable {
  final FilterCompiler filters;
  final PushTarget target;
  final Replicators replicators;
  final CommitRecovery recovery;
  final ClonedPeers clones;
  private final PeerIdentities identities;
  final PullServer pullServer;

  /** Disconnects the users of the replicators. */
  volatile Runnable afterClose = () -> {};

  PushingServices(
      PeerContext context,
      GossipServices gossip,
      BlockServices blocks,
      ReceivingServices receiving) {
    Host host = context.host();
    Database database = context.database();
    Executor workers = context.workers();
    String did = context.settings().policy().did();
    identities = blocks.identities;
    clones = ClonedPeers.watch(host, context.random());
    var sender = new PushLogSender(blocks.client);
    target =
        new HostPushTarget(
            host,
            sender,
            new ResumingPushes(host, sender, blocks.subDags),
            blocks.subDags,
            blocks.requestTracker,
            gossip.heads,
            identities,
            receiving.unshown,
            blocks.scopes,
            new BatchSender(host, blocks.pacer),
            blocks.pacer);
    filters = blocks.filters;
    replicators =
        new Replicators(
            database,
            host,
            target,
            context.events(),
            context.scheduler(),
            context.clock(),
            context.settings().retryIntervals(),
            filters);
    recovery =
        new CommitRecovery(
            database,
            host,
            replicators,
            receiving.sentCommits,
            new SignedHeads(
                database, blocks.scopes, gossip.heads, blocks.bitswap, replicators, did, workers),
            new CommitReturn(
                database, blocks.scopes, receiving::fetchOwn, replicators, did, workers),
            context.scheduler());
    host.listen(recovery);
    pullServer =
        new PullServer(
            host,
            new PageReader(database, blocks.scopes, filters, blocks.pacer),
            context.events(),
            identities::prove,
            context.scheduler());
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
    pullServer.close();
    replicators.close();
    afterClose.run();
  }
}
