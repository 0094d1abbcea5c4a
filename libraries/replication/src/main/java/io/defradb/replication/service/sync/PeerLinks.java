package io.defradb.replication.service.sync;

import io.defradb.engine.DaemonThreads;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.protocol.pull.PullServer;
import io.defradb.replication.service.AdmissionServices;
import io.defradb.schema.CollectionVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Owns the links of a sync: a link for each named peer, and for each other peer while it is
 * connected. Thread-safe.
 */
final class PeerLinks implements ConnectionListener, AutoCloseable {
  /** Further connected peers can pull and push, but this database does not pull from them. */
  private static final int LOCAL_MAX = 64;

  private final SyncContext context;
  private final Host host;
  private final AdmissionServices admission;
  private final List<PeerLink> links = new CopyOnWriteArrayList<>();
  private final ExecutorService updater =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(1),
          new DaemonThreads("sync-peers"),
          new ThreadPoolExecutor.DiscardPolicy());

  PeerLinks(SyncContext context, List<Multiaddr> named) {
    this.context = context;
    this.host = context.links().host();
    this.admission = new AdmissionServices(context.links(), this::needed, this::refusalChanged);
    for (Multiaddr address : named) {
      links.add(
          new PeerLink(
              context,
              address.toString(),
              new NamedPeer(context, address, links.isEmpty(), admission::resume),
              admission.refusals()::check));
    }
  }

  private List<String> needed(PeerId peer) {
    return context.admitted().rules().isAdmitted(peer)
        ? context.settings().collections()
        : List.of();
  }

  private void refusalChanged(PeerId peer) {
    links.stream()
        .filter(link -> peer.equals(link.role.id()))
        .forEach(link -> link.state.requestRound());
    context.changes().raise();
  }

  /** Returns the message with which a connected peer rejects this database. */
  Optional<String> refusal(PeerId peer) {
    return admission.refusals().of(peer);
  }

  synchronized void start() {
    host.listen(this);
    links.forEach(PeerLink::start);
    update();
  }

  List<PeerLink> all() {
    return List.copyOf(links);
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    changed();
  }

  @Override
  public void disconnected(Connection connection) {
    changed();
  }

  private void changed() {
    links.forEach(link -> link.state.signal.raise());
    updater.execute(this::update);
  }

  /** Starts links to new peers, and stops the links to local peers that have left. */
  synchronized void update() {
    if (updater.isShutdown() || context.settings().listenAddresses().isEmpty()) {
      return;
    }
    Set<PeerId> local =
        host.connections().stream()
            .filter(connection -> connection.protocols().contains(PullServer.PROTOCOL))
            .map(Connection::remotePeer)
            .collect(Collectors.toCollection(HashSet::new));
    for (PeerId peer : List.copyOf(local)) {
      if (!context.admitted().rules().isAdmitted(peer)) {
        local.remove(peer); // a request would reveal the collections and filters
        context.admitted().refusals().note(peer, List.of());
      }
    }
    for (PeerLink link : all()) { // the named peers come first
      if (!local.remove(link.role.id()) && !link.role.isNamed()) {
        links.remove(link);
        link.stop();
      }
    }
    for (PeerId peer : local) {
      if (links.size() < context.settings().peers().size() + LOCAL_MAX) {
        var link =
            new PeerLink(
                context, peer.toString(), new LocalPeer(host, peer), admission.refusals()::check);
        links.add(link);
        link.start();
      }
    }
    context.changes().raise();
  }

  @Override
  public synchronized void close() {
    updater.shutdown();
    links.forEach(PeerLink::stop);
  }

  /**
   * A peer that has dialled this database or was found in the local network. Each side pulls from
   * the other, so nothing is pushed.
   */
  private record LocalPeer(Host host, PeerId id) implements PeerRole {
    @Override
    public Connection connect(LinkState state) {
      return host.connections(id).stream()
          .findFirst()
          .orElseThrow(
              () -> new DefraException(ErrorCode.PEER_CLOSED, "the peer has disconnected"));
    }

    @Override
    public boolean isNamed() {
      return false;
    }

    @Override
    public CompletionStage<Map<String, String>> updateTypes(Executor steps) {
      return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public void push(List<CollectionVersion> collections) {}
  }
}
