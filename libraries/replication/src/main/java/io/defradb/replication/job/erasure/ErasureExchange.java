package io.defradb.replication.job.erasure;

import io.defradb.crypto.Signer;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasurePeers;
import io.defradb.db.erasure.ErasureRecords;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.erasure.OrderTraces;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.graphql.syntax.Node;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.ErasureRules;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.gate.reader.JournalReader;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.protocol.erasure.ErasureRequest;
import io.defradb.replication.protocol.erasure.ErasureServer;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.RpcServer;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.PeerTasks;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Exchanges orders to erase documents. A node with orders sends a notice when a peer connects and
 * when its journals grow, and the peer then reads the journals. Without orders it sends nothing.
 * Thread-safe.
 */
public final class ErasureExchange implements ErasurePeers, ConnectionListener, AutoCloseable {

  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(2), Duration.ofMinutes(30));

  /** Longest time for which a caller waits for a peer's orders. */
  private static final Duration READ_LIMIT = Duration.ofSeconds(10);

  private final Host host;
  private final Signer key;
  private final Database database;
  private final Erasures erasures;
  private final Views views;
  private final Replicators replicators;
  private final Executor workers;
  private final JournalFollower follower;
  private final PeerContacts contacts;
  private final PeerTasks notices;
  private final PeerTasks reads;
  private final PeerTasks dials;

  /** The last notice that each connected peer has received. */
  private final Map<PeerId, Bytes> announced = new ConcurrentHashMap<>();

  /** The reads of connected peers that callers have awaited. */
  private final Map<PeerId, CompletableFuture<Boolean>> awaited = new ConcurrentHashMap<>();

  /** Creates the service. {@code key} is the private key of the host's peer ID. */
  public ErasureExchange(
      Host host,
      Signer key,
      Database database,
      Erasures erasures,
      Views views,
      Replicators replicators,
      Scheduler scheduler,
      Warnings warnings) {
    this.host = host;
    this.key = key;
    this.database = database;
    this.erasures = erasures;
    this.views = views;
    this.replicators = replicators;
    this.workers = scheduler.workers();
    follower =
        new JournalFollower(host, key, database, erasures.processor(), views, workers, warnings);
    contacts =
        new PeerContacts(
            host,
            database,
            erasures.processor(),
            scheduler,
            peer -> rules().remembers(host.id(), peer));
    notices =
        new PeerTasks(scheduler, "Announcing erasures", BACKOFF, host::isConnected, this::announce);
    reads = new PeerTasks(scheduler, "Reading erasures", BACKOFF, host::isConnected, this::read);
    dials = new PeerTasks(scheduler, "Dialling for erasures", BACKOFF, this::isDialled, this::dial);
  }

  public ProtocolServer.OfRequests<?, ?> server() {
    return new ErasureServer(
        key, (peer, request) -> CompletableFuture.runAsync(() -> receive(peer, request), workers));
  }

  /** Starts to follow peers and the journals. Call it before the host listens. */
  public void start() {
    contacts.start();
    host.listen(this);
    erasures.connect(this);
  }

  /**
   * Reads the orders of the peers at the first start after a restore, so that the node does not
   * serve erased documents. Blocks for some seconds at most. Call it after the host listens.
   */
  public void catchUpAfterRestore() {
    follower.catchUpAfterRestore(this::sourcesOfOrders);
  }

  /**
   * Completes when this node has read a peer's orders on its current connection, or after some
   * seconds. Never fails and does not block.
   */
  public CompletionStage<?> awaitOrders(PeerId peer) {
    if (!host.isConnected(peer) || !isCapable(peer)) {
      return CompletableFuture.completedFuture(true);
    }
    var read = new CompletableFuture<Boolean>();
    CompletableFuture<Boolean> earlier = awaited.putIfAbsent(peer, read);
    if (earlier != null) {
      return earlier;
    }
    host.loop().schedule(READ_LIMIT, () -> read.complete(true));
    reads.request(peer);
    return read;
  }

  private List<PeerId> sourcesOfOrders(Transaction transaction) {
    return nodes(transaction).stream()
        .filter(rules()::isSourceOfOrders)
        .map(node -> PeerId.parse(node.peerId()))
        .toList();
  }

  private void receive(PeerId peer, ErasureRequest request) {
    if (!request.isNotice()) {
      follower.addReceipts(peer, request.receipts());
    } else if (!request.position().equals(follower.position(peer))) {
      reads.request(peer);
    }
  }

  private ErasureRules rules() {
    return views.rules().erasure();
  }

  private CompletionStage<Outcome> read(PeerId peer) {
    return follower
        .follow(peer)
        .whenComplete((isSettled, failure) ->
            Optional.ofNullable(awaited.get(peer)).ifPresent(read -> read.complete(true)))
        .thenApply(isSettled -> isSettled ? Outcome.DONE : Outcome.RETRY);
  }

  /** Tells a peer if this node has records that it may lack. */
  private CompletionStage<Outcome> announce(PeerId peer) {

    Bytes end;
    try (Transaction transaction = database.begin(true)) {

      end =
          new ErasureRecords(transaction.local()).orders().isEmpty()
              ? null
              : new JournalReader(views.of(transaction, peer), key).end();
    }
    if (!isCapable(peer) || end == null || Objects.equals(end, announced.get(peer))) {
      return Outcome.DONE.now();
    }
    announced.put(peer, end);
    return new ErasureRequest(true, end, List.of())
        .send(host, peer)
        .handle((response, failure) -> {
          if (failure != null) {
            announced.remove(peer);
          }
          return failure == null ? Outcome.DONE : Outcome.failed(failure);
        });
  }

  private boolean isCapable(PeerId peer) {
    return host.peers().protocols(peer).contains(ErasureRequest.PROTOCOL);
  }

  private Stream<PeerId> capablePeers() {
    return host.connectedPeers().stream().filter(this::isCapable);
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    // A browser has no gRPC service, but exchanges histories.
    if (protocols.contains(RpcServer.PROTOCOL) || protocols.contains(SubDags.PROTOCOL)) {
      announced.remove(connection.remotePeer());
      contacts.identified(connection.remotePeer(), protocols.contains(ErasureRequest.PROTOCOL));
      notices.request(connection.remotePeer());
    }
  }

  @Override
  public void disconnected(Connection connection) {
    contacts.changed(connection.remotePeer());
    awaited.remove(connection.remotePeer());
    announced.remove(connection.remotePeer());
  }

  @Override
  public void journalChanged() {
    capablePeers().forEach(notices::request);
    rules().dialled(replicators.peers()).forEach(dials::request);
  }

  private boolean isDialled(PeerId peer) {
    return !host.isConnected(peer) && replicators.exists(peer);
  }

  /** Connects to the target of a replicator, which an idle replicator would not do for hours. */
  private CompletionStage<Outcome> dial(PeerId peer) {
    return host.connect(new PeerAddresses(peer, List.of())).thenApply(connection -> Outcome.DONE);
  }

  @Override
  public void trustChanged() {
    capablePeers().forEach(reads::request);
  }

  @Override
  public void forgotten(String peerId) {
    contacts.changed(PeerId.parse(peerId));
  }

  @Override
  public Optional<Set<String>> holders(Transaction transaction, OrderTraces traces) {
    return Optional.of(
        rules()
            .holders(
                transaction,
                views.scopes(),
                traces,
                contacts.recent(),
                replicators.awaitedPeers(transaction)));
  }

  @Override
  public boolean mayHaveSupplied(String source, String receiver, long seq) {
    return views.rules().members().mayHaveSupplied(source, receiver, seq);
  }

  @Override
  public Set<String> revokedWriters(CollectionVersion collection, long seq) {
    return views.rules().members().revokedWriters(collection, seq);
  }

  @Override
  public boolean mayLackMembers() {
    return views.rules().members().mayLackMembers();
  }

  @Override
  public String self() {
    return host.id().toString();
  }

  @Override
  public boolean isConnected(String peerId) {
    return host.connections().stream().anyMatch(it -> it.remotePeer().toString().equals(peerId));
  }

  @Override
  public String reasonAgainstIssuing(Transaction transaction) {
    return rules().reasonAgainstIssuing(host.id());
  }

  @Override
  public List<Node> nodes(Transaction transaction) {
    return rules()
        .nodes(
            new PeerRecords(transaction.local()),
            host.id(),
            replicators.awaitedPeers(transaction),
            peer -> !host.peers().protocols(peer).isEmpty() && !isCapable(peer));
  }

  @Override
  public void close() {
    erasures.connect(ErasurePeers.NONE);
  }
}
