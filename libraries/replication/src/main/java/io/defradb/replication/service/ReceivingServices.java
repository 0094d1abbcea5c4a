package io.defradb.replication.service;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.merge.MergeLimits;
import io.defradb.db.merge.MergeQueue;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import io.defradb.libp2p.protocol.gossipsub.TopicMessage;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.NodeAdmissions;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.digest.HeadSets;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.job.antientropy.HeadExchange;
import io.defradb.replication.job.antientropy.HeadReports;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.retention.DocumentReturns;
import io.defradb.replication.job.retention.FetchFilter;
import io.defradb.replication.job.retention.KeptHistory;
import io.defradb.replication.job.retention.ReturnsForWrites;
import io.defradb.replication.job.used.UsedDocuments;
import io.defradb.replication.protocol.batch.BatchServer;
import io.defradb.replication.protocol.docsync.DocumentSync;
import io.defradb.replication.protocol.docsync.PeerHeads;
import io.defradb.replication.protocol.docsync.SentCommits;
import io.defradb.replication.protocol.fieldkey.FieldKeyExchange;
import io.defradb.replication.protocol.fieldkey.KeyContext;
import io.defradb.replication.protocol.headexchange.UnappliedDocuments;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.PushLogReceiver;
import io.defradb.replication.protocol.push.PushLogServer;
import io.defradb.replication.protocol.rights.RightsExchange;
import io.defradb.replication.protocol.rpc.RpcServer;
import io.defradb.replication.protocol.topic.SubscribedTopics;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Workers;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Creates and closes the services by which commits arrive: pushes, subscriptions, document sync and
 * the head exchange.
 */
final class ReceivingServices implements ConnectionListener, AutoCloseable {

  /** Time within which a peer merges a commit whose announcement it has forwarded. */
  private static final Duration FORWARDER_LIMIT = Duration.ofSeconds(2);

  final Warnings warnings;
  final MergeQueue merges;
  final PushLogReceiver receiver;
  final BatchServer batches;
  final UnappliedDocuments unapplied;
  final SentCommits sentCommits;
  final SubscribedTopics subscriptions;
  final DocumentSync documentSync;
  final HeadReports reports;
  final UsedDocuments used;
  final DocumentReturns returns;
  private final FetchFilter filter;
  private final FetchFilter pullFilter;
  private final FetchFilter offerFilter;
  private final ReceivedCollections received;

  final HeadSets headSets;
  final HeadExchange headExchange;
  final RightsExchange rights;
  private final Views views;
  private final PeerHeads heads;
  private final FieldKeyExchange fieldKeys;

  /** Creates the services. {@code isSelective} is true if an application names its collections. */
  ReceivingServices(PeerContext context, TransportServices transport, boolean isSelective) {
    Host host = context.host();
    Database database = context.database();
    Executor workers = context.workers();
    Scheduler scheduler = context.scheduler();
    views = transport.views;
    heads = transport.heads;
    ProtocolRegistry protocols = transport.protocols;
    String did = context.settings().policy().did();
    warnings = new Warnings(database, scheduler, context.clock());
    rights =
        new RightsExchange(
            host,
            database,
            context.events(),
            views,
            scheduler,
            context.clock(),
            context.random(),
            warnings,
            transport.identities::prove);
    fieldKeys =
        new FieldKeyExchange(
            new KeyContext(
                host, transport.gate, scheduler, context.events(), transport.client, did),
            rights);
    merges =
        new MergeQueue(
            database,
            Workers.Lane.MERGES.of(workers),
            context.clock(),
            MergeLimits.DEFAULT,
            new NodeAdmissions(
                database, () -> views.rules().admission(), views.scopes(), host.id(), did),
            fieldKeys);
    returns =
        new DocumentReturns(
            host,
            database,
            context.served().retention(),
            this::fetchAll,
            () ->
                host.connectedPeers()
                    .forEach(peer -> transport.reconcilers.note(peer, Occasion.DOUBT)),
            peer -> views.rules().isAdmitted(peer),
            workers);
    database.useEvictedWrites(new ReturnsForWrites(returns));
    filter = new FetchFilter(returns, warnings, context.clock(), FetchFilter.Source.COMPARISON);
    pullFilter = new FetchFilter(returns, warnings, context.clock(), FetchFilter.Source.PULL);
    offerFilter = new FetchFilter(returns, null, context.clock(), FetchFilter.Source.COMPARISON);
    receiver =
        new PushLogReceiver(
            database,
            merges,
            transport.bitswap,
            transport.subDags,
            transport.keySource(),
            transport.identities::prove,
            new KeptHistory(returns),
            scheduler,
            warnings,
            host.id(),
            views::rules);
    unapplied = new UnappliedDocuments(transport.client);
    sentCommits = new SentCommits(transport.client);
    received = new ReceivedCollections(context, isSelective);
    BatchServer.Intake intake = receiver.bundles()::receive;
    batches =
        new BatchServer(
            isSelective ? received.guardBatches(intake) : intake,
            database::whenSynced,
            Workers.Lane.MERGES.of(workers));

    subscriptions =
        new SubscribedTopics(
            database,
            transport.commitTopics,
            this::receiveAnnounced,
            transport.topicSettings.documentsMax(),
            transport.topicSettings.isAutomatic());
    documentSync =
        new DocumentSync(
            database,
            transport.topics,
            host.id(),
            host::sinceProgress,
            receiver.fetcher(Principal.ANONYMOUS),
            receiver.fetcher(Principal.NODE),
            scheduler);
    headSets = new HeadSets(database, workers);
    headExchange =
        new HeadExchange(
            host,
            transport.gate,
            subscriptions,
            headSets,
            this::fetchCompared,
            transport.reconcilers,
            scheduler);
    reports = new HeadReports(headSets);
    used =
        new UsedDocuments(
            new UsedDocuments.Services(
                database,
                host,
                views,
                transport.pubSub,
                transport.commitTopics,
                transport.heads,
                this::fetch,
                returns,
                scheduler),
            context.events(),
            transport.topicSettings.documentsMax());
    var pushes = new PushLogServer(receiver, received::check, transport::isMember);
    List.of(pushes, unapplied, sentCommits, rights.server(), documentSync.server())
        .forEach(protocols::serve);
    fieldKeys.servers().forEach(protocols::serve);
    protocols.serve(batches);
    protocols.serve(headExchange.watchServer());
    host.listen(this);
  }

  CompletionStage<Bytes> receiveAnnounced(TopicMessage message) {
    if (!message.author().equals(message.sender())
        && views.rules().standing(message.author()) != Standing.FULL) {
      return receiveForwarded(PushLog.decode(message.data()), message.sender());
    }
    return receiver
        .receiveAnnounced(message.data(), message.sender(), message.author())
        .thenApply(done -> Bytes.EMPTY);
  }

  /**
   * Receives the commit of an author that this node has not named, once the forwarding peer has
   * merged it. It then counts as a push of that peer, so forwarding alone grants nothing.
   */
  private CompletionStage<Bytes> receiveForwarded(PushLog log, PeerId sender) {
    DocId docId = log.docId();
    return docId == null
        ? CompletableFuture.completedFuture(Bytes.EMPTY)
        : heads
            .await(sender, docId, log.cid(), FORWARDER_LIMIT)
            .thenCompose(merged -> receiver.receive(log, sender))
            .thenApply(problems -> Bytes.EMPTY);
  }

  CompletionStage<Bytes> receiveIfAdmitted(TopicMessage message) {
    return received
        .check(message.sender(), message.data())
        .thenCompose(admitted -> receiveAnnounced(message));
  }

  CompletionStage<List<FetchedDocument>> fetch(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents) {
    return fetch(filter, peer, collection, documents);
  }

  CompletionStage<List<FetchedDocument>> fetchPulled(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents) {
    return fetch(pullFilter, peer, collection, documents);
  }

  /** Without a subscription, a comparison has only the offers of what a replicator has pushed. */
  CompletionStage<List<FetchedDocument>> fetchCompared(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents) {
    boolean isSubscribed =
        returns
            .database()
            .read(SubscribedTopics::collectionIds)
            .contains(collection.collectionId());
    return fetch(isSubscribed ? filter : offerFilter, peer, collection, documents);
  }

  private CompletionStage<List<FetchedDocument>> fetch(
      FetchFilter chosen,
      PeerId peer,
      CollectionVersion collection,
      List<DocumentHeads> documents) {
    return views.rules().admission().admitsOffer(peer, collection)
        ? chosen.fetch(peer, collection, documents)
        : CompletableFuture.failedFuture(ReceivedCollections.rejection());
  }

  private CompletionStage<List<FetchedDocument>> fetchAll(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents) {
    return documentSync.fetch(peer, collection, documents, Principal.ANONYMOUS);
  }

  void start() {
    rights.start(receiver.fetcher(Principal.ANONYMOUS));

    headExchange.start();
    used.start();
    fieldKeys.start();
  }

  /** Retries pending commits, since the peer may have what they wait for. */
  @Override
  public void identified(Connection connection, Set<String> protocols) {
    if (protocols.contains(RpcServer.PROTOCOL)) {
      receiver.retryPendingCommits();
    }
  }

  @Override
  public void close() {
    returns.database().useEvictedWrites(null);
    rights.close();
    used.close();
    fieldKeys.close();
    headExchange.close();
  }
}
