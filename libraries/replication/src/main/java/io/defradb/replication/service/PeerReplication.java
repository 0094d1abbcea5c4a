package io.defradb.replication.service;

import io.defradb.acp.Principal;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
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
import io.defradb.replication.PeerAccount;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Replication;
import io.defradb.replication.Replicator;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.Subscriptions;
import io.defradb.replication.Warning;
import io.defradb.replication.job.retention.DocumentReturns;
import io.defradb.replication.job.retention.NetworkRetention;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
  private final LinkServices links;
  private final Ping ping;

  PeerReplication(PeerNetwork network, LinkServices links) {
    this.network = network;
    this.links = links;
    this.ping = new Ping(network.host(), links.random());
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
    return links.receiving.subscriptions.collections();
  }

  @Override
  public Subscriptions documents() {
    return links.receiving.subscriptions.documents();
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
        host.connectedPeers().stream()
            .limit(PINGED_PEERS_MAX)
            .map(peer -> ping.ping(peer).toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  @Override
  public CompletionStage<Void> sync(
      String collection, List<String> docIds, @Nullable Duration timeout) {
    return later(() ->
        sync(
            docIds.stream().map(DocIds::parse).toList(),
            collection(collection),
            timeout == null ? SYNC_LIMIT : timeout));
  }

  private CompletionStage<Void> sync(
      List<DocId> documents, CollectionVersion version, Duration timeout) {
    DocumentReturns evicted = links.returns();
    if (!links.transport.views.rules().flows().onlySends(version)) {
      return evicted
          .bringBack(version, documents, evicted.sources(version))
          .thenComposeAsync(
              returned ->
                  links.receiving.documentSync.sync(version.collectionId(), documents, timeout),
              links.workers());
    }
    return evicted
        .bringBackOwn(version, documents)
        .thenAccept(absent -> {
          if (!absent.isEmpty()) {
            throw new DefraException(
                ErrorCode.UNAVAILABLE,
                "the flow of the collection only goes up, and no reachable hub has commits of the document from this node",
                "DocID",
                absent.get(0).text());
          }
        });
  }

  @Override
  public CompletableFuture<Long> syncMatching(String collection, String filter) {
    return links.fetchMatching(collection, filter);
  }

  private CollectionVersion collection(String name) {
    return links.database().read(transaction -> transaction.catalog().requireByName(name));
  }

  @Override
  public CompletionStage<List<FetchedDocument>> fetch(
      PeerInfo peer, String collection, List<DocumentHeads> documents, Principal owner) {
    return later(() -> {
      CollectionVersion version = collection(collection);
      return connected(peer)
          .thenComposeAsync(
              connection -> fetch(connection.remotePeer(), version, documents, owner),
              links.workers());
    });
  }

  /**
   * Fetches documents. A member of the fleet sends their owners, so the caller cannot claim them.
   */
  private CompletionStage<List<FetchedDocument>> fetch(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents, Principal caller) {
    Principal owner =
        links.transport.views.rules().members().sharesRights(peer) ? Principal.ANONYMOUS : caller;
    List<DocId> docIds = documents.stream().map(document -> new DocId(document.docId())).toList();
    return links
        .returns()
        .bringBack(collection, docIds, List.of(new PeerAddresses(peer, List.of())))
        .thenCompose(
            returned -> links.receiving.documentSync.fetch(peer, collection, documents, owner));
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
    return links.replicators().list();
  }

  @Override
  public CompletionStage<Void> setReplicator(ReplicatorTarget target) {
    return later(() -> withPeer(target.peer(), peer -> setReplicator(peer, target)));
  }

  private void setReplicator(PeerAddresses peer, ReplicatorTarget target) {
    if (target.docIds().isEmpty() || !target.collections().isEmpty()) {
      try (var transaction = links.database().begin(true)) {
        NetworkRetention.requireWholeHistories(transaction, peer.id(), target.collections());
      }
    }
    links
        .replicators()
        .set(peer, target.collections(), target.docIds(), target.trusted(), target.filters());
    links.pushing.recovery.resume(peer.id());
  }

  /**
   * Deletes a replicator. If it is named by an address without a peer ID, it need not be reachable.
   */
  @Override
  public CompletionStage<Void> deleteReplicator(ReplicatorTarget target) {
    PeerInfo named = target.peer();
    PeerInfo known =
        links.replicators().list().stream()
            .map(Replicator::peer)
            .filter(peer -> named.id().isEmpty())
            .filter(peer -> peer.addresses().stream().anyMatch(named.addresses()::contains))
            .findFirst()
            .orElse(named);
    return later(() ->
        withPeer(
            known,
            peer -> links.replicators().delete(peer.id(), target.collections(), target.docIds())));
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
            links.workers());
  }

  @Override
  public void forget(Set<String> collectionIds) {
    links.forget(collectionIds);
  }

  @Override
  public List<PeerStatus> status() {
    return links.pushing.status();
  }

  @Override
  public Map<String, PeerAccount> accountsByPeer() {
    return links.accounting().readByPeer();
  }

  @Override
  public Account account() {
    return links.accounting().read();
  }

  @Override
  public List<AccountEntry> acknowledge(@Nullable String reason, @Nullable String collection) {
    return links.accounting().acknowledge(reason, collection);
  }

  @Override
  public void acknowledge(Set<String> ids) {
    links.acknowledge(ids);
  }

  @Override
  public List<Warning> warnings() {
    return links.warnings();
  }

  @Override
  public CompletionStage<List<CollectionDigest>> digest(List<String> collections) {
    return links.reports().digest(collections);
  }

  @Override
  public CompletionStage<List<DocumentDifference>> compare(
      PeerInfo peer, List<String> collections, int max) {
    return later(() ->
        connected(peer)
            .thenCompose(connection ->
                links.checking.comparison.compare(connection.remotePeer(), collections, max)));
  }

  @Override
  public CompletionStage<SchemaImport.Result> pullSchema(
      PeerInfo peer, SchemaImport.Request request) {
    return later(() ->
        connected(peer)
            .thenCompose(connection -> links.pullTypes(connection.remotePeer(), request)));
  }
}
