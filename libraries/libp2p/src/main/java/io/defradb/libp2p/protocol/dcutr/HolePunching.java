package io.defradb.libp2p.protocol.dcutr;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.ObservedAddresses;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Implements libp2p's DCUtR protocol, which replaces a relayed connection with a direct one by NAT
 * hole punching. The peer that was called through the relay first dials the other's addresses; if
 * that fails, both dial each other at the same time. Over QUIC, the called peer opens its NAT by
 * sending packets instead, and only the other one dials. Failed attempts are repeated after growing
 * pauses, and soon after this host has got another IP. The state is used on the host's event loop
 * only.
 */
public final class HolePunching {
  static final String PROTOCOL = "/libp2p/dcutr";
  private static final Logger LOG = Loggers.get("net");
  private static final int ATTEMPTS_MAX = 3;

  /** Peers to which direct connections are prepared at a time. */
  private static final int PEERS_MAX = 16;

  /** Time after which peers have reported the addresses of a new network. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  /** A direct connection that ends earlier counts as a failure: the peer does not accept it. */
  private static final Duration STABLE_DURATION = Duration.ofSeconds(3);

  private final NetworkHost host;
  private final ObservedAddresses observed;
  private final Set<PeerId> running = new HashSet<>();

  /** Limits the dials that peers request, each to several addresses of their choice. */
  private final FairShareLimiter<PeerId> requested =
      new FairShareLimiter<>(PEERS_MAX, ATTEMPTS_MAX);

  private final FailedUpgrades backoff = new FailedUpgrades();

  /** The open direct connections and the times at which they were opened. */
  private final Map<Connection, Long> openedNanos = new HashMap<>();

  /** The next attempts after failures. */
  private final Map<PeerId, EventLoop.Timer> planned = new HashMap<>();

  private boolean isSettling;

  private HolePunching(NetworkHost host, ObservedAddresses observed) {
    this.host = host;
    this.observed = observed;
  }

  /** Starts the protocol on a host, to which relayed connections and identify were added. */
  public static HolePunching serve(NetworkHost host, ObservedAddresses observed) {
    var punching = new HolePunching(host, observed);
    host.handle(List.of(PROTOCOL), punching::opened);
    host.listen(punching.new Connections());
    observed.onNewIp(punching::moved);
    return punching;
  }

  /** Returns whether a direct connection to a connected peer was tried in vain. Thread-safe. */
  public boolean hasFailed(PeerId peer) {
    return backoff.hasFailed(peer);
  }

  private final class Connections implements ConnectionListener {
    @Override
    public void connected(Connection connection) {
      if (!connection.remoteAddress().isRelayed()) {
        openedNanos.put(connection, host.loop().nanoTime());
        backoff.connected(connection.remotePeer());
      }
    }

    @Override
    public void identified(Connection connection, Set<String> protocols) {
      if (isCalled(connection)) {
        upgradeWhenDue(connection.remotePeer());
      }
    }

    @Override
    public void disconnected(Connection connection) {
      Long opened = openedNanos.remove(connection);
      PeerId peer = connection.remotePeer();
      if (opened == null || isDirect(peer) || connectionsTo(peer).isEmpty()) {
        return;
      }
      if (host.loop().nanoTime() - opened < STABLE_DURATION.toNanos()) {
        failed(peer);
      }
      upgradeWhenDue(peer); // a relayed connection is left
    }
  }

  /** Tries all relayed peers again, because this host is perhaps behind another router. */
  void moved() {
    if (isSettling) {
      return;
    }
    isSettling = true;
    host.loop()
        .schedule(
            SETTLING,
            () -> {
              isSettling = false;
              backoff.clear();
              upgradeAllDue();
            });
  }

  private void upgradeAllDue() {
    host.connections().stream()
        .filter(HolePunching::isCalled)
        .map(Connection::remotePeer)
        .distinct()
        .forEach(this::upgradeWhenDue);
  }

  /** Returns whether the peer called this host through a relay. */
  private static boolean isCalled(Connection connection) {
    return connection.remoteAddress().isRelayed() && !connection.isOutbound();
  }

  private List<Connection> connectionsTo(PeerId peer) {
    return host.connections().stream().filter(open -> open.remotePeer().equals(peer)).toList();
  }

  private boolean isDirect(PeerId peer) {
    return connectionsTo(peer).stream().anyMatch(open -> !open.remoteAddress().isRelayed());
  }

  private Set<Multiaddr> directAddresses(PeerId peer) {
    return host.peers().addresses(peer).stream()
        .filter(address -> !address.isRelayed())
        .collect(Collectors.toSet());
  }

  /** Replaces the relayed connection of a peer, if there is one, now or after a pause. */
  private void upgradeWhenDue(PeerId peer) {
    Optional<Connection> relayed =
        connectionsTo(peer).stream().filter(open -> isCalled(open) && open.isOpen()).findFirst();
    if (relayed.isEmpty() || isDirect(peer)) {
      return;
    }
    Duration pause = backoff.pause(peer, directAddresses(peer), host.loop().nanoTime());
    if (pause.isZero()) {
      upgrade(relayed.get());
      return;
    }
    EventLoop.Timer timer =
        host.loop()
            .schedule(
                pause,
                () -> {
                  planned.remove(peer);
                  upgradeWhenDue(peer);
                });
    EventLoop.Timer earlier = planned.put(peer, timer);
    if (earlier != null) {
      earlier.cancel();
    }
  }

  private void upgrade(Connection relayed) {
    PeerId peer = relayed.remotePeer();
    if (running.size() >= PEERS_MAX || !running.add(peer)) {
      return;
    }
    boolean isSupported = relayed.protocols().contains(PROTOCOL);
    host.connectBeforePunching(new PeerAddresses(peer, host.peers().addresses(peer)))
        .handle((direct, failure) -> direct != null)
        .thenCompose(isDirect ->
            isDirect || !isSupported
                ? CompletableFuture.completedStage(isDirect)
                : punch(relayed, 1))
        .whenComplete((isDirect, failure) ->
            host.loop().execute(() -> ended(peer, Boolean.TRUE.equals(isDirect))));
  }

  private void ended(PeerId peer, boolean isDirect) {
    running.remove(peer);
    if (!isDirect && !connectionsTo(peer).isEmpty()) {
      failed(peer);
    }
    upgradeAllDue(); // others may have waited for their turn
    LOG.atInfo()
        .addKeyValue("PeerID", peer)
        .addKeyValue("Direct", isDirect)
        .log("Tried to replace a relayed connection");
  }

  private void failed(PeerId peer) {
    backoff.failed(peer, directAddresses(peer), host.loop().nanoTime());
  }

  /** Prepares and performs simultaneous dials, several times if they fail. */
  private CompletionStage<Boolean> punch(Connection relayed, int attempt) {
    return relayed
        .open(List.of(PROTOCOL))
        .thenCompose(stream -> PunchStream.run(stream, ownAddresses(), true))
        .thenCompose(addresses -> connect(relayed, addresses, true))
        .handle((direct, failure) -> direct != null || isDirect(relayed.remotePeer()))
        .thenCompose(isDirect ->
            isDirect || attempt == ATTEMPTS_MAX || !relayed.isOpen()
                ? CompletableFuture.completedStage(isDirect)
                : punch(relayed, attempt + 1));
  }

  /** Handles a stream of the peer that was called through the relay. */
  private void opened(Stream stream) {
    Connection relayed = stream.connection();
    PeerId peer = relayed.remotePeer();
    if (!relayed.remoteAddress().isRelayed() || !requested.tryAcquire(peer)) {
      stream.reset();
      return;
    }
    PunchStream.run(stream, ownAddresses(), false)
        .thenCompose(addresses -> connect(relayed, addresses, false))
        .whenComplete((direct, failure) -> {
          requested.release(peer);
          if (failure != null) {
            LOG.debug("An attempt to connect directly failed", failure);
            host.loop().execute(() -> noteFailure(peer));
          }
        });
  }

  /** Remembers that a peer stays relayed, unless one of its several attempts has worked. */
  private void noteFailure(PeerId peer) {
    if (!isDirect(peer) && !backoff.hasFailed(peer)) {
      failed(peer);
    }
  }

  /**
   * Dials the peer. Its addresses count only as far as they can be meaningful to this host. Names
   * do not count, because they could lead into this host's own network. QUIC needs a listen address
   * on both sides, from which one opens its router for the other.
   */
  private CompletionStage<Connection> connect(
      Connection relayed, List<Multiaddr> addresses, boolean isServer) {
    boolean hasQuic = host.listenAddresses().stream().anyMatch(HolePunching::isQuic);
    PeerAddresses usable =
        new PeerAddresses(
                relayed.remotePeer(),
                addresses.stream()
                    .filter(HolePunching::isNumeric)
                    .filter(address -> hasQuic || !isQuic(address))
                    .toList())
            .toldFrom(relayed.remoteAddress().reach());
    return host.connectDirectly(usable, isServer);
  }

  private static boolean isNumeric(Multiaddr address) {
    AddressProtocol host = address.parts().getFirst().protocol();
    return host == AddressProtocol.IP4 || host == AddressProtocol.IP6;
  }

  private static boolean isQuic(Multiaddr address) {
    return address.has(AddressProtocol.QUIC_V1);
  }

  private List<Multiaddr> ownAddresses() {
    Set<Multiaddr> own = new LinkedHashSet<>(observed.candidates());
    host.listenAddresses().stream()
        .filter(address -> address.reach() != AddressReach.LOOPBACK)
        .forEach(own::add);
    return List.copyOf(own);
  }
}
