package io.defradb.replication.service;

import io.defradb.acp.Principal;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.job.antientropy.HeadExchange;
import io.defradb.replication.job.replicator.PushTarget;
import io.defradb.replication.job.restore.CommitRecovery;
import io.defradb.replication.protocol.batch.BatchSender;
import io.defradb.replication.protocol.docsync.PeerHeads;
import io.defradb.replication.protocol.headexchange.CheckClient;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.headexchange.UnappliedDocuments;
import io.defradb.replication.protocol.identity.PeerIdentities;
import io.defradb.replication.protocol.push.BlockRequestTracker;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.PushLogSender;
import io.defradb.replication.protocol.push.Receipt;
import io.defradb.replication.protocol.push.ResumingPushes;
import io.defradb.replication.protocol.subdag.SubDags;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Pushes commits to the peers of replicators and to subscribers.
 *
 * @param runStarts completes when the pushes of this run may begin, see {@link
 *     CommitRecovery#awaitStart}
 * @param repeatsLost see {@link CommitRecovery#mayRepeatLost}
 */
record HostPushTarget(
    Host host,
    PushLogSender sender,
    ResumingPushes pushes,
    SubDags subDags,
    BlockRequestTracker requestTracker,
    PeerHeads heads,
    PeerIdentities identities,
    UnappliedDocuments unapplied,
    Views views,
    BatchSender batches,
    FlowPacer pacer,
    CheckClient checks,
    Warnings warnings,
    InstantSource clock,
    Function<PeerId, CompletionStage<?>> runStarts,
    LongPredicate repeatsLost)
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
    pacer.sent(peer, log.collectionId(), log.blockBytes());
    return pushes.push(peer, log, limit);
  }

  @Override
  public CompletionStage<Boolean> hasApplied(PeerId peer, PushLog log, Duration limit) {
    return host.isConnected(peer) && takesBlocks(peer)
        ? sender.probe(peer, log, limit)
        : CompletableFuture.completedFuture(false);
  }

  @Override
  public boolean takesBatches(PeerId peer) {
    return takesBlocks(peer) && batches.reaches(peer);
  }

  @Override
  public List<CompletionStage<Receipt>> pushAll(PeerId peer, List<PushLog> logs, Duration limit) {
    return batches.send(peer, logs, limit);
  }

  @Override
  public CompletionStage<List<Problem>> unapplied(PeerId peer, String collectionId) {
    return host.isConnected(peer) && HeadExchange.isSupportedBy(host, peer)
        ? unapplied.request(peer, collectionId, true)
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
        .thenCompose(done ->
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
    return subDags
        .awaitIdentified(peer)
        .thenCompose(known -> runStarts.apply(peer).thenAccept(started -> {}));
  }

  @Override
  public boolean mayRepeatLost(long seq) {
    return repeatsLost.test(seq);
  }

  @Override
  public boolean takesBlocks(PeerId peer) {
    return subDags.isSupportedBy(peer);
  }

  @Override
  public CompletionStage<Optional<Instant>> unmarkedUntil(PeerId peer, String collectionId) {
    return connect(peer)
        .thenCompose(connection -> subDags.awaitIdentified(peer))
        .thenCompose(known -> unmarkedSeconds(peer, collectionId))
        // Both nodes round their times to seconds.
        .thenApply(age ->
            age == 0 ? Optional.empty() : Optional.of(clock.instant().minusSeconds(age - 2)));
  }

  private CompletionStage<Long> unmarkedSeconds(PeerId peer, String collectionId) {
    if (!host.peers().protocols(peer).contains(ExchangeProtocol.CHECK_ID)) {
      return CompletableFuture.completedFuture(0L);
    }
    return ExchangeProtocol.unlessUnknown(
        checks
            .inquire(peer, collectionId, new Inquiry("", null, List.of()))
            .thenApply(Inquiry.Response::unmarkedSeconds),
        0L);
  }

  @Override
  public void warn(Notice cause, String collection, DocId docId, String detail) {
    warnings.add(cause, collection, docId.text(), detail, Cure.NONE);
  }
}
