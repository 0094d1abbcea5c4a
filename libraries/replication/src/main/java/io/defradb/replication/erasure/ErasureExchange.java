package io.defradb.replication.erasure;

import io.defradb.crypto.Signer;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasurePeers;
import io.defradb.db.erasure.ErasureRecords;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Sharing;
import io.defradb.replication.replicator.Replicators;
import io.defradb.replication.rpc.RpcServer;
import io.defradb.replication.rpc.SingleMessages;
import io.defradb.schedule.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.PeerTasks;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Serves the erasure protocol. A node with orders sends a notice when a peer connects and when its
 * journals grow, and the peer then reads the journals. Without orders it sends nothing.
 * Thread-safe.
 */
public final class ErasureExchange implements ErasurePeers, ConnectionListener, AutoCloseable {
  private static final int REQUESTS_MAX = 256;
  private static final int FAIR_REQUESTS = 2;
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(2), Duration.ofMinutes(30));

  private final Host host;
  private final Signer key;
  private final Database database;
  private final Erasures erasures;
  private final Sharing sharing;
  private final Replicators replicators;
  private final Executor workers;
  private final JournalFollower follower;
  private final PeerTasks notices;
  private final PeerTasks reads;
  private final PeerTasks dials;

  /** The last notice that each connected peer has received. */
  private final Map<PeerId, Bytes> announced = new ConcurrentHashMap<>();

  /** Creates the service. {@code key} is the private key of the host's peer ID. */
  public ErasureExchange(
      Host host,
      Signer key,
      Database database,
      Erasures erasures,
      Sharing sharing,
      Replicators replicators,
      Scheduler scheduler) {
    this.host = host;
    this.key = key;
    this.database = database;
    this.erasures = erasures;
    this.sharing = sharing;
    this.replicators = replicators;
    this.workers = scheduler.workers();
    follower = new JournalFollower(host, key, database, erasures.processor(), sharing, workers);
    notices =
        new PeerTasks(scheduler, "Announcing erasures", BACKOFF, host::isConnected, this::announce);
    reads = new PeerTasks(scheduler, "Reading erasures", BACKOFF, host::isConnected, this::read);
    dials = new PeerTasks(scheduler, "Dialling for erasures", BACKOFF, this::isDialled, this::dial);
  }

  /** Registers the protocol with the host. Call it before the host listens. */
  public void start() {
    var limiter = new FairShareLimiter<PeerId>(REQUESTS_MAX, FAIR_REQUESTS);
    host.handle(
        List.of(ErasureRequest.PROTOCOL),
        stream ->
            SingleMessages.serve(
                stream,
                limiter,
                ErasureRequest.BYTES_MAX,
                ErasureRequest.TIMEOUT,
                message ->
                    CompletableFuture.supplyAsync(
                        () -> respond(stream.remotePeer(), ErasureRequest.decode(message)),
                        workers)));
    host.listen(this);
    erasures.connect(this);
  }

  /**
   * Reads the orders of the peers at the first start after a restore, so that the node does not
   * serve erased documents. Blocks for some seconds at most. Call it after the host listens.
   */
  public void catchUpAfterRestore() {
    new RestoreCatchUp(host, database, erasures, follower).run(this::sourcesOfOrders);
  }

  private List<PeerId> sourcesOfOrders(Transaction transaction) {
    Stream<PeerId> peers =
        sharing.isEnforced()
            ? sharing.members().stream()
                .filter(member -> !member.isRevoked() && sharing.isHub(member.peer()))
                .map(Sharing.FleetNode::peer)
            : nodes(transaction).stream()
                .filter(node -> node.obstacle().isEmpty())
                .map(node -> PeerId.parse(node.peerId()));
    return peers.filter(peer -> !peer.equals(host.id())).toList();
  }

  private Bytes respond(PeerId peer, ErasureRequest request) {
    if (request.isNotice()) {
      if (!request.position().equals(follower.position(peer))) {
        reads.request(peer);
      }
      return Bytes.EMPTY;
    }
    follower.addReceipts(peer, request.receipts());
    try (Transaction transaction = database.begin(true)) {
      return pages(transaction, peer).read(request.position()).encode();
    }
  }

  private PageBuilder pages(Transaction transaction, PeerId peer) {
    return new PageBuilder(
        new ErasureRecords(transaction.local()), !sharing.isEnforced() || sharing.isHub(peer), key);
  }

  private CompletionStage<Outcome> read(PeerId peer) {
    return follower.follow(peer).thenApply(isSettled -> isSettled ? Outcome.DONE : Outcome.RETRY);
  }

  /** Remembers a peer, and tells it if this node has records that it may lack. */
  private CompletionStage<Outcome> announce(PeerId peer) {
    boolean isCapable = isCapable(peer);
    boolean isNews;
    Bytes end;
    try (Transaction transaction = database.begin(true)) {
      isNews =
          !sharing.isEnforced()
              && new PeerRecords(transaction.local()).isNews(peer.toString(), isCapable);
      end =
          new ErasureRecords(transaction.local()).orders().isEmpty()
              ? null
              : pages(transaction, peer).end();
    }
    if (isNews) {
      erasures
          .processor()
          .write(
              transaction -> {
                new PeerRecords(transaction.local()).putKnown(peer.toString(), isCapable);
                return true;
              });
    }
    if (!isCapable || end == null || Objects.equals(end, announced.get(peer))) {
      return Outcome.DONE.now();
    }
    announced.put(peer, end);
    return new ErasureRequest(true, end, List.of())
        .send(host, peer)
        .handle(
            (response, failure) -> {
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
    return host.connections().stream()
        .map(Connection::remotePeer)
        .distinct()
        .filter(this::isCapable);
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    if (protocols.contains(RpcServer.PROTOCOL)) {
      announced.remove(connection.remotePeer());
      notices.request(connection.remotePeer());
    }
  }

  @Override
  public void disconnected(Connection connection) {
    announced.remove(connection.remotePeer());
  }

  @Override
  public void journalChanged() {
    capablePeers().forEach(notices::request);
    if (!sharing.isEnforced()) { // the members of a fleet keep their connections by themselves
      replicators.peers().forEach(dials::request);
    }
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
  public String self() {
    return host.id().toString();
  }

  @Override
  public boolean isConnected(String peerId) {
    return host.connections().stream().anyMatch(it -> it.remotePeer().toString().equals(peerId));
  }

  @Override
  public String issuingObstacle(Transaction transaction) {
    return sharing.isEnforced() && !sharing.isHub(host.id())
        ? "in a fleet only a hub can order an erasure: run the command there"
        : "";
  }

  @Override
  public List<Node> nodes(Transaction transaction) {
    if (sharing.isEnforced()) {
      return sharing.members().stream()
          .filter(member -> !member.peer().equals(host.id()))
          .map(member -> new Node(member.peer().toString(), member.name(), obstacle(member)))
          .toList();
    }
    Map<String, Boolean> known = new PeerRecords(transaction.local()).known();
    replicators.awaitedPeers(transaction).forEach(peer -> known.putIfAbsent(peer.toString(), true));
    List<Node> nodes = new ArrayList<>();
    known.forEach((peer, isCapable) -> nodes.add(Node.of(peer, isCapable)));
    return nodes;
  }

  private String obstacle(Sharing.FleetNode member) {
    if (!sharing.isHub(host.id())) {
      return "only hubs collect receipts: run the command there";
    }
    if (member.isRevoked()) {
      return "it is revoked, and keeps its copy";
    }
    return host.peers().protocols(member.peer()).isEmpty() || isCapable(member.peer())
        ? ""
        : Node.NOT_CAPABLE;
  }

  @Override
  public void close() {
    erasures.connect(ErasurePeers.NONE);
  }
}
