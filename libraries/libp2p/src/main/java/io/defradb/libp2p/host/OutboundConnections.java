package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerStore;
import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the outbound dials of a libp2p host: chooses a peer's addresses, merges concurrent
 * dials to the same peer and backs off after failures. Used on the host's event loop only, except
 * for {@link #serves}.
 */
final class OutboundConnections {
  private final EventLoop loop;
  private final HostSettings settings;
  private final PeerStore peers;
  private final OwnAddresses own;
  private final Dialer dialer;
  private final BiFunction<SecuredConnection, Boolean, CompletionStage<HostConnection>> admit;
  private final FailedDials backoff = new FailedDials();
  private final Map<PeerId, PeerDial> dials = new LinkedHashMap<>();

  /** The next connections of peers that are let in. */
  private final Map<PeerId, CompletableFuture<HostConnection>> expected = new HashMap<>();

  private volatile @Nullable DnsaddrResolver names;

  /**
   * Creates an object without dials.
   *
   * @param admit adds a secured connection to the host; its second argument is whether this host is
   *     the client
   */
  OutboundConnections(
      EventLoop loop,
      HostSettings settings,
      PeerStore peers,
      OwnAddresses own,
      Dialer dialer,
      BiFunction<SecuredConnection, Boolean, CompletionStage<HostConnection>> admit) {
    this.loop = loop;
    this.settings = settings;
    this.peers = peers;
    this.own = own;
    this.dialer = dialer;
    this.admit = admit;
  }

  void resolveBy(DnsaddrResolver resolver) {
    names = resolver;
  }

  /** Returns whether the address can be dialled. Thread-safe. */
  boolean serves(Multiaddr address) {
    return address.has(AddressProtocol.DNSADDR) && !address.isRelayed()
        ? names != null
        : dialer.serves(address);
  }

  /**
   * Dials a peer, or adds the addresses to the running dial. Dials the requested addresses in any
   * case, and other known ones unless they are in backoff.
   */
  CompletionStage<Connection> dial(PeerAddresses target) {
    PeerId peer = target.id();
    PeerDial running = dials.get(peer);
    if (running != null) {
      running.add(target.addresses().stream().filter(this::serves).toList());
      return running.result();
    }
    if (dials.size() >= settings.dialsMax()) {
      throw new DefraException(ErrorCode.BUSY, "too many peers are being dialled");
    }
    var addresses = new LinkedHashSet<>(target.addresses());
    for (Multiaddr known : peers.addresses(peer)) {
      if (serves(known) && backoff.isDue(FailedDials.target(peer, known), loop.nanoTime())) {
        addresses.add(known);
      }
    }
    addresses.removeIf(address -> !serves(address));
    var dial =
        new PeerDial(
            peer,
            List.copyOf(addresses),
            loop,
            settings,
            backoff,
            (address, limit) -> dialAddress(peer, address, limit),
            address -> resolve(peer, address));
    peers.addresses(peer).stream().filter(known -> !addresses.contains(known)).forEach(dial::skip);
    CompletableFuture<Connection> result = dial.start();
    if (!result.isDone()) {
      dials.put(peer, dial);
      var _ = result.whenComplete((connection, failure) -> dials.remove(peer));
    }
    return result;
  }

  private CompletionStage<List<Multiaddr>> resolve(PeerId peer, Multiaddr address) {
    DnsaddrResolver resolver = names;
    return resolver == null
        ? CompletableFuture.completedStage(List.of())
        : resolver
            .resolve(address)
            .thenApply(found -> new PeerAddresses(peer, found).addresses())
            .thenApply(found -> found.stream().filter(this::serves).toList());
  }

  /** Dials an address and accepts any peer there. */
  CompletionStage<HostConnection> dial(Multiaddr address) {
    return dialAddress(null, address, settings.dialPublicLimit());
  }

  /**
   * Dials one address. The peer there must be {@code peer}, unless that is {@code null}. The first
   * dial to a public address comes from the port on which this host listens, so that peers see the
   * address at which routers may let others in. After a failure, another port avoids a collision.
   */
  private CompletionStage<HostConnection> dialAddress(
      @Nullable PeerId peer, Multiaddr address, Duration limit) {
    boolean isFar = address.reach() == AddressReach.PUBLIC && !address.isRelayed();
    // Peers on other machines announce equal loopback and private addresses.
    if (peer != null && !isFar && own.listening().contains(address)) {
      return CompletableFuture.failedFuture(
          new DefraException(ErrorCode.PEER_UNREACHABLE, "this node has the same address"));
    }
    Dialer.Way way =
        isFar && !backoff.hasFailed(address) ? Dialer.Way.LISTEN_PORT : Dialer.Way.NEW_PORT;
    return dialer
        .dial(peer, address, limit, way)
        .thenCompose(secured -> admit.apply(secured, true));
  }

  /**
   * Dials direct addresses of a peer, all at once. Addresses in backoff are dialled, too.
   *
   * @param isServer see {@link NetworkHost#connectDirectly}
   */
  CompletionStage<Connection> dialDirectly(PeerAddresses target, boolean isServer) {
    Dialer.Way way = isServer ? Dialer.Way.AS_SERVER : Dialer.Way.LISTEN_PORT;
    return dialDirectly(target, isServer, address -> way);
  }

  /** See {@link NetworkHost#connectBeforePunching}. */
  CompletionStage<Connection> dialBeforePunching(PeerAddresses target) {
    return dialDirectly(
        target,
        false,
        address -> address.has(AddressProtocol.TCP) ? Dialer.Way.NEW_PORT : Dialer.Way.LISTEN_PORT);
  }

  private CompletionStage<Connection> dialDirectly(
      PeerAddresses target, boolean isServer, Function<Multiaddr, Dialer.Way> way) {
    PeerId peer = target.id();
    List<Multiaddr> direct =
        target.addresses().stream()
            .filter(address -> !address.isRelayed() && serves(address))
            .toList();
    return new PeerDial(
            peer,
            direct,
            loop,
            settings.forHolePunching(),
            backoff,
            (address, limit) ->
                isServer && !dialer.canBeServer(address)
                    ? letIn(peer, address, limit)
                    : dialer
                        .dial(peer, address, limit, way.apply(address))
                        .thenCompose(secured -> admit.apply(secured, !isServer)),
            address -> resolve(peer, address))
        .start();
  }

  /** Opens this host's router for a peer that dials from the address, and waits for the peer. */
  private CompletionStage<HostConnection> letIn(PeerId peer, Multiaddr address, Duration limit) {
    return dialer
        .punchHole(address)
        .map(punching ->
            arrival(peer, limit).whenComplete((connection, failure) -> punching.cancel()))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new DefraException(
                    ErrorCode.PEER_UNREACHABLE, "this host does not listen for the address")));
  }

  /** Returns the next direct connection that the peer opens. */
  private CompletableFuture<HostConnection> arrival(PeerId peer, Duration limit) {
    CompletableFuture<HostConnection> known = expected.get(peer);
    if (known != null) {
      return known;
    }
    var arrival = new CompletableFuture<HostConnection>();
    expected.put(peer, arrival);
    EventLoop.Timer late =
        loop.schedule(
            limit,
            () ->
                arrival.completeExceptionally(
                    new DefraException(ErrorCode.PEER_TIMEOUT, "the peer did not connect")));
    return arrival.whenComplete((connection, failure) -> {
      expected.remove(peer);
      late.cancel();
    });
  }

  /** Passes a new connection to the dials that wait for its peer. */
  void connected(HostConnection connection) {
    CompletableFuture<HostConnection> arrival = expected.get(connection.remotePeer());
    if (arrival != null && !connection.isOutbound() && !connection.remoteAddress().isRelayed()) {
      arrival.complete(connection);
    }
  }
}
