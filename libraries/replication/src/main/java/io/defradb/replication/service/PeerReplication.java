package io.defradb.replication.service;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.ddl.SchemaImport;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.CollectionDigest;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.NetworkReach;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Replication;
import io.defradb.replication.Replicator;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.Subscriptions;
import io.defradb.replication.docsync.DocumentSync;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.headexchange.HeadReports;
import io.defradb.replication.keeper.DocumentReturns;
import io.defradb.replication.keeper.NetworkRetention;
import io.defradb.replication.replicator.Replicators;
import io.defradb.replication.schema.SchemaPuller;
import io.defradb.replication.topic.SubscribedTopics;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the node's API for managing peer-to-peer replication, by delegating to the services
 * for replicators, subscriptions, document sync and the network.
 */
final class PeerReplication implements Replication {
  private static final Duration ANNOUNCEMENT_LIMIT = Duration.ofSeconds(1);
  private static final int PINGED_PEERS_MAX = 64;
  private static final Duration SYNC_LIMIT = Duration.ofMinutes(5);

  private final PeerNetwork network;
  private final Database database;
  private final SubscribedTopics subscriptions;
  private final DocumentSync documentSync;
  private final Replicators replicators;
  private final PushingServices pushing;
  private final HeadReports reports;
  private final ExecutorService workers;
  private final Supplier<PeerRules> rules;
  private final Ping ping;
  private final DocumentReturns returns;
  private final LinkServices links;

  PeerReplication(
      PeerNetwork network,
      PeerContext context,
      ReceivingServices receiving,
      PushingServices pushing,
      LinkServices links) {
    this.links = links;
    this.network = network;
    this.database = context.database();
    this.rules = context.rules();
    this.subscriptions = receiving.subscriptions;
    this.documentSync = receiving.documentSync;
    this.replicators = pushing.replicators;
    this.pushing = pushing;
    this.returns = receiving.returns;
    this.reports = receiving.reports;
    this.workers = context.workers();
    this.ping = new Ping(network.host(), context.random());
  }

  @Override
  public PeerInfo info() {
    return network.info();
  }

  @Override
  public NetworkReach reach() {
    return network.reach();
  }

  @Override
  public Subscriptions collections() {
    return subscriptions.collections();
  }

  @Override
  public Subscriptions documents() {
    return subscriptions.documents();
  }

  /**
   * Completes when connected peers have processed earlier messages: a peer that responds to a ping
   * has received them.
   */
  @Override
  public CompletionStage<Void> subscriptionsAnnounced() {
    Host host = network.host();
    var announced = new CompletableFuture<Void>();
    host.loop()
        .execute( // after queued messages
            () -> {
              EventLoop.Timer limit =
                  host.loop().schedule(ANNOUNCEMENT_LIMIT, () -> announced.complete(null));
              var unused = announced.whenComplete((done, never) -> limit.cancel());
              pingAll(host).whenComplete((done, failure) -> announced.complete(null));
            });
    return announced;
  }

  private CompletionStage<Void> pingAll(Host host) {
    return CompletableFuture.allOf(
        host.connections().stream()
            .map(Connection::remotePeer)
            .distinct()
            .limit(PINGED_PEERS_MAX)
            .map(peer -> ping.ping(peer).toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  @Override
  public CompletionStage<Void> sync(
      String collection, List<String> docIds, @Nullable Duration timeout) {
    return later(
        () -> {
          List<DocId> documents = docIds.stream().map(DocIds::parse).toList();
          CollectionVersion version = collection(collection);
          return returns
              .bringBack(version, documents, returns.sources(version))
              .thenComposeAsync(
                  returned ->
                      rules.get().flows().onlySends(version)
                              && returns.absent(version, documents).isEmpty()
                          ? CompletableFuture.<Void>completedFuture(
                              null) // no peer would list later commits
                          : documentSync.sync(
                              version.collectionId(),
                              documents,
                              timeout == null ? SYNC_LIMIT : timeout),
                  workers);
        });
  }

  @Override
  public CompletableFuture<Long> syncMatching(String collection, String filter) {
    return links.fetchMatching(collection, filter);
  }

  private CollectionVersion collection(String name) {
    try (var transaction = database.begin(true)) {
      return transaction.catalog().requireByName(name);
    }
  }

  @Override
  public CompletionStage<List<FetchedDocument>> fetch(
      PeerInfo peer, String collection, List<DocumentHeads> documents, Principal owner) {
    return later(
        () -> {
          CollectionVersion version = collection(collection);
          return connected(peer)
              .thenComposeAsync(
                  connection -> fetch(connection.remotePeer(), version, documents, owner), workers);
        });
  }

  /**
   * Fetches documents. A member of the fleet sends their owners, so the caller cannot claim them.
   */
  private CompletionStage<List<FetchedDocument>> fetch(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents, Principal caller) {
    Principal owner = rules.get().members().sharesRights(peer) ? Principal.ANONYMOUS : caller;
    List<DocId> docIds = documents.stream().map(document -> new DocId(document.docId())).toList();
    return returns
        .bringBack(collection, docIds, List.of(new PeerAddresses(peer, List.of())))
        .thenCompose(returned -> documentSync.fetch(peer, collection, documents, owner));
  }

  private CompletionStage<Connection> connected(PeerInfo named) {
    List<Multiaddr> addresses = named.addresses().stream().map(Multiaddr::parse).toList();
    if (named.id().isEmpty() && !addresses.isEmpty()) {
      return network.host().connect(addresses.get(0));
    }
    return network.host().connect(new PeerAddresses(PeerId.parse(named.id()), addresses));
  }

  @Override
  public List<Replicator> replicators() {
    return replicators.list();
  }

  @Override
  public CompletionStage<Void> setReplicator(ReplicatorTarget target) {
    return later(
        () ->
            withPeer(
                target.peer(),
                peer -> {
                  if (target.docIds().isEmpty() || !target.collections().isEmpty()) {
                    try (var transaction = database.begin(true)) {
                      NetworkRetention.requireWholeHistories(
                          transaction, peer.id(), target.collections());
                    }
                  }
                  replicators.set(
                      peer,
                      target.collections(),
                      target.docIds(),
                      target.trusted(),
                      target.filters());
                  pushing.recovery.resume(peer.id());
                }));
  }

  /**
   * Deletes a replicator. If it is named by an address without a peer ID, it need not be reachable.
   */
  @Override
  public CompletionStage<Void> deleteReplicator(ReplicatorTarget target) {
    PeerInfo named = target.peer();
    PeerInfo known =
        replicators.list().stream()
            .map(Replicator::peer)
            .filter(peer -> named.id().isEmpty())
            .filter(peer -> peer.addresses().stream().anyMatch(named.addresses()::contains))
            .findFirst()
            .orElse(named);
    return later(
        () ->
            withPeer(
                known,
                peer -> replicators.delete(peer.id(), target.collections(), target.docIds())));
  }

  private static <T> CompletionStage<T> later(Supplier<CompletionStage<T>> action) {
    try {
      return action.get();
    } catch (DefraException failure) {
      return CompletableFuture.failedFuture(failure);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(
          new DefraException(ErrorCode.BUSY, "too many network requests are pending", full));
    }
  }

  /** Runs an action with a peer. Without an ID, it is the peer that responds at the address. */
  private CompletionStage<Void> withPeer(PeerInfo named, Consumer<PeerAddresses> action) {
    List<Multiaddr> addresses = named.addresses().stream().map(Multiaddr::parse).toList();
    if (!named.id().isEmpty()) {
      action.accept(new PeerAddresses(PeerId.parse(named.id()), addresses));
      return CompletableFuture.completedFuture(null);
    }
    if (addresses.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "empty peer ID");
    }
    return network
        .host()
        .connect(addresses.get(0))
        .thenAcceptAsync(
            connection -> action.accept(new PeerAddresses(connection.remotePeer(), addresses)),
            workers);
  }

  @Override
  public void forget(Set<String> collectionIds) {
    replicators.forget(collectionIds);
    subscriptions.forget(collectionIds);
    reports.forget(collectionIds);
  }

  @Override
  public List<PeerStatus> status() {
    return pushing.status();
  }

  @Override
  public CompletionStage<List<CollectionDigest>> digest(List<String> collections) {
    return reports.digest(collections);
  }

  @Override
  public CompletionStage<List<DocumentDifference>> compare(
      PeerInfo peer, List<String> collections, int max) {
    return later(
        () ->
            connected(peer)
                .thenCompose(
                    connection -> reports.compare(connection.remotePeer(), collections, max)));
  }

  @Override
  public CompletionStage<SchemaImport.Result> pullSchema(
      PeerInfo peer, SchemaImport.Request request) {
    var puller = new SchemaPuller(network.host(), database, workers);
    return later(
        () ->
            connected(peer)
                .thenCompose(connection -> puller.pull(connection.remotePeer(), request))
                .thenApplyAsync(
                    result -> {
                      forget(result.droppedIds());
                      return result;
                    },
                    workers));
  }
}
