package io.defradb.replication.job.antientropy;

import io.defradb.db.Transaction;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.digest.HeadSelection;
import io.defradb.replication.gate.digest.HeadSets;
import io.defradb.replication.gate.reader.VisibleHeads;
import io.defradb.replication.job.antientropy.MissingDocuments.FetchCount;
import io.defradb.replication.job.antientropy.MissingDocuments.Fetched;
import io.defradb.replication.job.antientropy.Transfer.ExchangedCollection;
import io.defradb.replication.job.reconcile.Answer;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.headexchange.ChangeWatches;
import io.defradb.replication.protocol.headexchange.CollectionComparison;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.headexchange.DocumentSubset;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.headexchange.ExchangeRequest;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.topic.SubscribedTopics;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Runs anti-entropy with connected peers: on connection and then periodically, compares the newest
 * commits of collections' documents and transfers those that are missing. Only peers that support
 * the protocol take part. This node fetches what it lacks of the collections and documents to which
 * it subscribes, and peers fetch what they lack of the collections that a replicator pushes to
 * them. Thread-safe and non-blocking.
 */
public final class HeadExchange implements ConnectionListener, AutoCloseable {

  /** Pause before changed documents are read again, so that their fingerprints are up to date. */
  private static final Duration READ_PAUSE = Duration.ofMinutes(1);

  /** Maximum number of collections that are read before a peer connects. */
  private static final int COLLECTIONS_READ = 128;

  private final Host host;
  private final Scheduler scheduler;
  private final Reconcilers reconcilers;
  private final SubscribedTopics subscriptions;
  private final HeadSets sets;
  private final Gate gate;
  private final MissingDocuments missing;
  private final ChangeWatches watches;
  private final ExchangeProtocol protocol;
  private final DocumentCollections documentCollections = new DocumentCollections();

  /** Creates the service before the host listens. Its protocol and its watches must be served. */
  public HeadExchange(
      Host host,
      Gate gate,
      SubscribedTopics subscriptions,
      HeadSets sets,
      DocumentFetcher fetcher,
      Reconcilers reconcilers,
      Scheduler scheduler) {
    this.reconcilers = reconcilers;
    this.scheduler = scheduler;
    this.host = host;
    this.subscriptions = subscriptions;
    this.sets = sets;
    this.gate = gate;
    this.missing = new MissingDocuments(gate.database(), fetcher, gate.workers(), host.loop());
    this.protocol = new ExchangeProtocol(host, new VisibleHeads(sets), this::fetch);
    this.watches = new ChangeWatches(host, scheduler);
    host.listen(this);
  }

  public ExchangeProtocol protocol() {
    return protocol;
  }

  public ProtocolServer.OfStreams<?, ?> watchServer() {
    return watches;
  }

  /** Returns whether a peer supports the head exchange. Go nodes do not. */
  public static boolean isSupportedBy(Host host, PeerId peer) {
    return host.peers().protocols(peer).contains(ExchangeProtocol.ID);
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    PeerId peer = connection.remotePeer();
    if (!protocols.contains(ExchangeProtocol.ID)) {
      reconcilers.remove(peer, Question.HEADS);
      return;
    }
    Set<String> offered = ConcurrentHashMap.newKeySet();
    var rounds =
        new CollectionRounds(host.loop(), collection -> exchange(peer, collection, offered));
    var quiet = new QuietRounds(watches, host.loop(), peer);
    if (reconcilers.add(
        peer,
        Question.HEADS,
        () ->
            exchange(peer, rounds, quiet)
                .thenApply(isFruitless -> isFruitless ? Answer.OPEN : Answer.SETTLED))) {
      missing.retryFailed();
      reconcilers.note(peer, Occasion.IDENTIFIED);
    }
  }

  /**
   * Reads the collections that will be compared, and then regularly what has changed in them, so
   * that a peer that connects does not have to wait for it.
   */
  public void start() {
    scheduler.task("Reading heads", Backoff.of(READ_PAUSE), this::readAhead).request();
  }

  private CompletionStage<Outcome> readAhead() {
    return sets.query(HeadExchange::comparedCollections)
        .thenCompose(found ->
            CompletableFuture.allOf(
                found.stream()
                    .map(id -> sets.read(transaction -> all(transaction, id), _ -> true))
                    .map(CompletionStage::toCompletableFuture)
                    .toArray(CompletableFuture[]::new)))
        .thenApply(done -> new Outcome.Repeat(READ_PAUSE));
  }

  private static List<String> comparedCollections(Transaction transaction) {
    Set<String> compared = new HashSet<>(SubscribedTopics.collectionIds(transaction));
    PushProgress.unfiltered(transaction).stream()
        .filter(id -> !isPartial(transaction, id))
        .forEach(compared::add);
    return transaction.catalog().active().stream()
        .map(CollectionVersion::collectionId)
        .filter(compared::contains)
        .limit(COLLECTIONS_READ)
        .toList();
  }

  /**
   * Returns whether markers have expired. A comparison would list all their documents, and
   * confirmations show what a keeper lacks.
   */
  private static boolean isPartial(Transaction transaction, String collectionId) {
    return transaction
        .catalog()
        .activeById(collectionId)
        .filter(active -> new Forgotten(transaction, active).has(Forgotten.Cause.EXPIRY))
        .isPresent();
  }

  private static HeadSelection all(Transaction transaction, String collectionId) {
    return HeadSelection.all(transaction.catalog().activeById(collectionId).orElseThrow());
  }

  /**
   * Reconciles all collections with a peer. Returns whether some differ although neither side could
   * fetch anything. False while this node subscribes to single documents, so that their changes
   * never wait for a longer pause.
   */
  private CompletionStage<Boolean> exchange(
      PeerId peer, CollectionRounds rounds, QuietRounds quiet) {
    return sets.query(transaction ->
            Map.entry(collections(transaction, peer), transaction.catalog().generation()))
        .thenCompose(found -> {
          List<ExchangedCollection> collections = found.getKey();
          boolean isOfDocuments =
              collections.stream().anyMatch(next -> next.compared() != DocumentSubset.ALL);
          return quiet
              .run(collections, found.getValue(), () -> rounds.run(collections))
              .thenApply(isNow -> isNow && !isOfDocuments);
        });
  }

  private List<ExchangedCollection> collections(Transaction transaction, PeerId peer) {
    Set<String> followed = SubscribedTopics.collectionIds(transaction);
    Function<String, DocumentSubset> documents =
        documentCollections.followed(transaction, followed, subscriptions.documentIds(transaction));
    var progress = new PushProgress(transaction, peer);
    Set<String> withheld = progress.withheld();
    return transaction.catalog().active().stream()
        .map(CollectionVersion::collectionId)
        .map(id ->
            new ExchangedCollection(
                id,
                documents.apply(id),
                progress.exchangesHeads(id, offersOnce()) && !isPartial(transaction, id),
                withheld))
        .filter(collection -> !collection.compared().isEmpty())
        .filter(collection -> !isPostponed(collection, progress))
        .toList();
  }

  /**
   * Returns whether the comparison of a pushed collection waits for its replicator. It would
   * otherwise list every document of the backlog, which costs more than to push it.
   */
  private static boolean isPostponed(ExchangedCollection collection, PushProgress progress) {
    return collection.followed().isEmpty() && progress.hasBacklog(collection.collectionId());
  }

  /**
   * Reconciles a collection. See {@link FlowSettings#offersOnce}.
   *
   * @param offered the IDs of the collections that were offered on this connection
   */
  private CompletionStage<Boolean> exchange(
      PeerId peer, ExchangedCollection collection, Set<String> offered) {
    if (!offersOnce() || !collection.followed().isEmpty()) {
      return exchange(peer, collection, collection.compared());
    }
    if (offered.contains(collection.collectionId())) {
      return CompletableFuture.completedFuture(false);
    }
    return exchange(peer, collection, DocumentSubset.OWN)
        .thenApply(isFruitless -> {
          offered.add(collection.collectionId());
          return false;
        });
  }

  private CompletionStage<Boolean> exchange(
      PeerId peer, ExchangedCollection collection, DocumentSubset compared) {
    var transfer = new Transfer(missing, protocol, gate.database(), peer, collection);
    VisibleHeads.Use use =
        collection.isReplicated() ? VisibleHeads.Use.PUSH : VisibleHeads.Use.PULL;
    var comparison =
        new CollectionComparison(
            protocol, gate.access(peer), collection.collectionId(), compared, use, transfer::take);
    return ExchangeProtocol.unlessUnknown(comparison.run().thenApply(done -> true), false)
        .thenCompose(isKnown -> transfer.finish());
  }

  private boolean offersOnce() {
    return gate.views().rules().flows().offersOnce();
  }

  private CompletionStage<Integer> fetch(PeerId peer, ExchangeRequest.Offer offer) {
    return missing
        .fetch(peer, offer.collectionId(), offer.chains())
        .thenCompose(Fetched::total)
        .thenApply(FetchCount::requireProgress);
  }

  /** Ends running scans. */
  @Override
  public void close() {
    sets.close();
  }
}
