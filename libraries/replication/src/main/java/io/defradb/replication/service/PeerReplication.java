package io.defradb.replication.service;

import io.defradb.acp.Principal;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.ddl.SchemaImport;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.Causes;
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
import io.defradb.replication.gate.Grant;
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
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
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
  private final NodeAdmission admission;
  private final Ping ping;

  PeerReplication(PeerNetwork network, LinkServices links, NodeAdmission admission) {
    this.network = network;
    this.admission = admission;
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
    admission.checkAll();
    Host host = network.host();
    var announced = new CompletableFuture<Void>();
    host.loop()
        .execute( // after queued messages
            () -> {
              EventLoop.Timer limit =
                  host.loop().schedule(ANNOUNCEMENT_LIMIT, () -> announced.complete(null));
              var _ = announced.whenComplete((done, never) -> limit.cancel());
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
                timeout == null ? SYNC_LIMIT : timeout)
            .exceptionallyCompose(failure -> explain(failure, collection)));
  }

  /** Fails with the rejection of a connected peer, if one has withheld a collection. */
  private CompletionStage<Void> explain(Throwable failure, String collection) {
    CompletionStage<Void> asked = CompletableFuture.completedFuture(null);
    if (Causes.hasCode(failure, ErrorCode.PEER_TIMEOUT)) {
      asked =
          CompletableFuture.allOf(
              network.host().connectedPeers().stream()
                  .filter(links.transport.views.rules()::isAdmitted)
                  .limit(PINGED_PEERS_MAX)
                  .map(peer -> requireAdmitted(peer, List.of(collection)).toCompletableFuture())
                  .toArray(CompletableFuture[]::new));
    }
    return asked.thenCompose(admitted -> CompletableFuture.failedFuture(failure));
  }

  private CompletionStage<Void> requireAdmitted(PeerId peer, List<String> collections) {
    return admission
        .refusals()
        .map(it -> it.require(peer, collections))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** Runs a command that names a peer, with a grant that ends with it. */
  private <T> CompletionStage<T> withGrant(
      PeerInfo named,
      List<String> collections,
      UnaryOperator<Grant> direction,
      Function<PeerId, CompletionStage<T>> command) {
    return connected(named)
        .thenCompose(connection -> {
          PeerId peer = connection.remotePeer();
          boolean isNew = !links.transport.views.rules().isAdmitted(peer);
          NamedPeers.Lease lease = admission.named.lease(peer, direction.apply(grant(collections)));
          if (isNew) {
            links.transport.includeInGossip(peer); // which carries keys
          }
          return later(() -> requireAdmitted(peer, collections))
              .thenComposeAsync(admitted -> command.apply(peer), links.workers())
              .whenComplete((result, failure) -> lease.close());
        });
  }

  private static Grant grant(List<String> collections) {
    return Grant.of(it -> collections.isEmpty() || collections.contains(it.name()));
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
                absent.getFirst().text());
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
      return withGrant(
          peer,
          List.of(collection),
          Grant::withoutReads,
          id -> fetch(id, version, documents, owner));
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
      return network.host().connect(addresses.getFirst());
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
    // The replicator begins to push before its grant can be read from the store.
    Grant pushed = target.docIds().isEmpty() ? grant(target.collections()) : Grant.DOCUMENTS;
    NamedPeers.Lease lease = admission.named.lease(peer.id(), pushed);
    try (lease) {
      links
          .replicators()
          .set(peer, target.collections(), target.docIds(), target.trusted(), target.filters());
      admission.named.refresh();
    }
    links.pushing.recovery.resume(peer.id());
    admission.resume(peer.id());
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
            peer -> {
              links.replicators().delete(peer.id(), target.collections(), target.docIds());
              admission.named.refresh();
            }));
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
        .connect(addresses.getFirst())
        .thenAcceptAsync(
            connection -> action.accept(new PeerAddresses(connection.remotePeer(), addresses)),
            links.workers());
  }

  @Override
  public void forget(Set<String> collectionIds) {
    links.forget(collectionIds);
    admission.named.refresh();
  }

  @Override
  public List<PeerStatus> status() {
    return links.pushing.status().stream().map(admission::withRefusal).toList();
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
    return Stream.concat(admission.warnings(), links.warnings().stream()).toList();
  }

  @Override
  public CompletionStage<List<CollectionDigest>> digest(List<String> collections) {
    return links.reports().digest(collections);
  }

  @Override
  public CompletionStage<List<DocumentDifference>> compare(
      PeerInfo peer, List<String> collections, int max) {
    return later(() ->
        withGrant(
            peer,
            collections,
            Grant::withoutWrites,
            id -> links.checking.comparison.compare(id, collections, max)));
  }

  @Override
  public CompletionStage<SchemaImport.Result> pullSchema(
      PeerInfo peer, SchemaImport.Request request) {
    return later(() ->
        connected(peer)
            .thenCompose(connection -> links.pullTypes(connection.remotePeer(), request)));
  }
}
