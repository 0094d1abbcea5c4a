package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.crypto.Signer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.muxer.Muxer;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.muxer.SecuredTransport;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerStore;
import io.defradb.libp2p.security.Security;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Link;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Traffic;
import io.defradb.libp2p.transport.Transport;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The implementation of the libp2p host: listens and dials over its transports, secures and
 * multiplexes the connections, and dispatches inbound streams to protocol handlers. The connection
 * table, dials and listeners are handled on the host's own event loop, streams on their
 * connection's.
 */
@PublicApi
public final class NetworkHost implements Host {
  private static final Logger LOG = Loggers.get("net");

  private final PeerId id;
  private final EventLoop loop;
  private final Upgrader upgrader;
  private final Dialer dialer;
  private final OutboundConnections outbound;
  private final Muxer.Factory muxer;
  private final HostSettings settings;
  private final PeerStore peers = new PeerStore(this::isServed);
  private final HandlerTable handlers = new HandlerTable();
  private final Traffic traffic = new Traffic();
  private final ConnectionTable table = new ConnectionTable();
  private final InboundConnectionLimiter inbound;
  private final PeerSearches searches = new PeerSearches();
  private final List<ConnectionListener> listeners = new CopyOnWriteArrayList<>();
  private final List<Predicate<PeerId>> needs = new CopyOnWriteArrayList<>();
  private final OwnAddresses own = new OwnAddresses();
  private volatile @Nullable PeerRouting routing;
  private volatile @Nullable ConnectionGate gate;
  private volatile boolean isClosed;

  /**
   * Creates a host that does not listen yet. The order of {@code securities} is the order of
   * preference.
   */
  public NetworkHost(
      PeerId id,
      EventLoop loop,
      List<Transport> transports,
      List<Security> securities,
      Muxer.Factory muxer,
      HostSettings settings) {
    this.id = id;
    this.loop = loop;
    this.upgrader = new Upgrader(id, securities, muxer, settings.handshakeLimit());
    this.dialer = new Dialer(transports, upgrader);
    this.outbound = new OutboundConnections(loop, settings, peers, own, dialer, this::admit);
    this.muxer = muxer;
    this.settings = settings;
    this.inbound = new InboundConnectionLimiter(settings);
  }

  /**
   * Listens on the given addresses and waits until all are bound. Throws {@code ADDRESS_IN_USE}, or
   * {@code INVALID_ARGUMENT} if no transport supports an address; addresses bound before the
   * failure stay bound.
   */
  public void bind(List<Multiaddr> addresses) {
    for (Multiaddr address : addresses) {
      own.add(dialer.listen(address, this::accept, this::accept));
    }
  }

  /** Adds a transport that itself uses this host, such as that of relayed connections. */
  public void add(Transport transport) {
    dialer.add(transport);
  }

  /** Adds a transport whose connections are secured and multiplexed already, such as QUIC. */
  public void add(SecuredTransport transport) {
    dialer.add(transport);
  }

  /** Sets the peer routing that {@link #open} uses to find peers it cannot reach. */
  public void route(PeerRouting finder) {
    routing = finder;
  }

  /** Sets the resolver for {@code /dnsaddr} addresses; without one they are not dialled. */
  public void resolveBy(DnsaddrResolver resolver) {
    outbound.resolveBy(resolver);
  }

  @Override
  public PeerId id() {
    return id;
  }

  @Override
  public List<Multiaddr> addresses() {
    return own.all();
  }

  /** Returns the addresses on which this host itself listens, with wildcards replaced. */
  public List<Multiaddr> listenAddresses() {
    return own.listening();
  }

  /** Returns whether other machines can dial this host, now or when it gets a network. */
  public boolean listensBeyondLoopback() {
    return own.isBeyondLoopback();
  }

  /** Returns the addresses of one origin that were last passed to {@link #announce}. */
  public List<Multiaddr> announced(AddressOrigin origin) {
    return own.of(origin);
  }

  /** Replaces the further addresses of one origin at which peers can reach this host. */
  public void announce(AddressOrigin origin, List<Multiaddr> addresses) {
    own.replace(origin, addresses);
  }

  /**
   * Checks whether this machine has got other addresses, and notifies the listeners if so. Call it
   * from time to time on the host's event loop.
   */
  public void refreshAddresses() {
    own.refresh();
  }

  /**
   * Registers a callback for changes by {@link #announce} and {@link #refreshAddresses}. It may run
   * on any thread.
   */
  public void onAddressesChanged(Runnable listener) {
    own.onChange(listener);
  }

  @Override
  public PeerStore peers() {
    return peers;
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public void handle(List<String> protocols, StreamHandler handler) {
    handlers.put(protocols, handler);
  }

  @Override
  public void removeHandler(String protocol) {
    handlers.remove(protocol);
  }

  /** Returns the supported protocols, sorted, as identify reports them. */
  public SortedSet<String> protocols() {
    return handlers.protocols();
  }

  /** Registers a callback for changes of {@link #protocols}. It may run on any thread. */
  public void onProtocolsChanged(Runnable listener) {
    handlers.onChange(listener);
  }

  /**
   * Stores the protocols that identify received and notifies the listeners. {@code connection} must
   * belong to this host.
   */
  public void identified(Connection connection, Set<String> protocols) {
    peers.setProtocols(connection.remotePeer(), protocols);
    ((HostConnection) connection).identified(protocols);
    tellIfOpen(connection, listener -> listener.identified(connection, Set.copyOf(protocols)));
  }

  /** Notifies the listeners of the address at which a peer sees this host. */
  public void observed(Connection connection, Multiaddr address) {
    tellIfOpen(connection, listener -> listener.observed(connection, address));
  }

  private void tellIfOpen(Connection connection, Consumer<ConnectionListener> news) {
    loop.execute(() -> {
      if (table.of(connection.remotePeer()).contains(connection)) {
        tell(news);
      }
    });
  }

  @Override
  public void listen(ConnectionListener listener) {
    listeners.add(listener);
  }

  /**
   * Keeps the connections to some peers when surplus ones are closed, although they may have no
   * streams. The predicate is called on the host's event loop.
   */
  public void keepConnected(Predicate<PeerId> isNeeded) {
    needs.add(isNeeded);
  }

  @Override
  public void guard(ConnectionGate checker) {
    gate = checker;
    keepConnected(checker::isNeeded);
  }

  private boolean isFull() {
    ConnectionGate checker = gate;
    return table.count()
        >= Math.max(settings.connectionsMax(), checker == null ? 0 : checker.connectionsMax());
  }

  private boolean isNeeded(PeerId peer) {
    return needs.stream().anyMatch(need -> need.test(peer));
  }

  @Override
  public Collection<Connection> connections() {
    return List.copyOf(table.all());
  }

  @Override
  public int countPeers() {
    return table.countPeers();
  }

  @Override
  public List<Connection> connections(PeerId peer) {
    return List.copyOf(table.of(peer));
  }

  @Override
  public Traffic traffic() {
    return traffic;
  }

  @Override
  public void disconnect(PeerId peer) {
    table.of(peer).forEach(Connection::close);
  }

  // Outbound connections.

  @Override
  public CompletionStage<Connection> connect(PeerAddresses target) {
    return connect(target, true);
  }

  /**
   * Connects to a peer at its known addresses or at those given, like {@link #connect}, but does
   * not store the latter. They come from other peers and must not displace the known ones.
   */
  public CompletionStage<Connection> connectReported(PeerAddresses target) {
    return connect(target, false);
  }

  private CompletionStage<Connection> connect(PeerAddresses target, boolean isStored) {
    var connected = new CompletableFuture<Connection>();
    loop.execute(() -> {
      try {
        connectInside(target, isStored, connected);
      } catch (DefraException refused) {
        connected.completeExceptionally(refused);
      }
    });
    return connected;
  }

  @Override
  public CompletionStage<Connection> connect(Multiaddr address) {
    var connected = new CompletableFuture<Connection>();
    loop.execute(() -> {
      Optional<HostConnection> open =
          table.all().stream()
              .filter(_ -> !address.isRelayed()) // all peers behind a relay have its address
              .filter(any -> any.remoteAddress().equals(address))
              .findFirst();
      if (open.isPresent()) {
        connected.complete(open.get());
      } else if (isClosed) {
        connected.completeExceptionally(
            new DefraException(ErrorCode.PEER_UNREACHABLE, "the host is closed"));
      } else {
        dialAnybody(address, connected);
      }
    });
    return connected;
  }

  private void dialAnybody(Multiaddr address, CompletableFuture<Connection> connected) {
    try {
      outbound
          .dial(address)
          .whenComplete((connection, failure) -> {
            if (failure == null) {
              peers.add(new PeerAddresses(connection.remotePeer(), List.of(address)));
              connected.complete(connection);
            } else {
              connected.completeExceptionally(Failures.unwrap(failure));
            }
          });
    } catch (DefraException noTransport) {
      connected.completeExceptionally(noTransport);
    }
  }

  private void connectInside(
      PeerAddresses target, boolean isStored, CompletableFuture<Connection> connected) {
    if (target.id().equals(id)) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "dial to self attempted");
    }
    if (isClosed) {
      throw new DefraException(ErrorCode.PEER_UNREACHABLE, "the host is closed");
    }
    if (isStored) {
      peers.add(target);
    }
    var open = table.best(target.id());
    if (open.isPresent()) {
      connected.complete(open.get());
      return;
    }
    outbound
        .dial(target)
        .whenComplete((connection, failure) -> {
          if (failure != null) {
            connected.completeExceptionally(Failures.unwrap(failure));
          } else {
            connected.complete(connection);
          }
        });
  }

  /**
   * Dials direct addresses of a peer, also if a relayed connection to it is open. Fails like {@link
   * #connect}.
   *
   * @param isServer whether the peer dials this host at the same time and is the client of the
   *     resulting connection, as in hole punching. Over QUIC, this host then only lets it in. The
   *     peer may already have connected
   */
  public CompletionStage<Connection> connectDirectly(PeerAddresses target, boolean isServer) {
    return CompletableFuture.supplyAsync(
            () -> {
              Optional<HostConnection> early = isServer ? direct(target.id()) : Optional.empty();
              return early.isPresent()
                  ? CompletableFuture.<Connection>completedStage(early.get())
                  : outbound.dialDirectly(target, isServer);
            },
            loop)
        .thenCompose(dial -> dial);
  }

  /**
   * Dials direct addresses of a peer like {@link #connectDirectly}, but over TCP from a new port. A
   * failed dial from the listen port would leave an entry in this host's router. The peer's next
   * dial would pass that entry, but the router would reject the response, and the half-open
   * connection would block hole punching between the two ports for a minute.
   */
  public CompletionStage<Connection> connectBeforePunching(PeerAddresses target) {
    return CompletableFuture.supplyAsync(() -> outbound.dialBeforePunching(target), loop)
        .thenCompose(dial -> dial);
  }

  private Optional<HostConnection> direct(PeerId peer) {
    return table.of(peer).stream()
        .filter(open -> open.isOpen() && !open.remoteAddress().isRelayed())
        .findFirst();
  }

  /**
   * Checks whether a peer can be dialled at an address, by a connection that is closed at once.
   * Fails with {@code PEER_UNREACHABLE}, {@code PEER_TIMEOUT} or {@code PEER_FAULT} if not.
   */
  public CompletionStage<Void> probe(PeerId peer, Multiaddr address, Duration limit) {
    return dialer
        .dial(peer, address, limit, Dialer.Way.NEW_PORT)
        .thenAccept(secured -> secured.link().loop().run(secured.link()::close));
  }

  /**
   * Connects to a peer at one address, from a new port, even if it is connected already. Fails like
   * {@link #probe}.
   */
  public CompletionStage<Connection> connectAgain(PeerId peer, Multiaddr address, Duration limit) {
    return dialer
        .dial(peer, address, limit, Dialer.Way.NEW_PORT)
        .thenCompose(upgraded -> admit(upgraded, true))
        .thenApply(connection -> connection);
  }

  /**
   * Returns a host that dials over the same transports, but has another identity, no protocols and
   * no addresses.
   *
   * @param identity the key of the other identity
   * @param security secures the connections of transports that do not do so themselves
   */
  public NetworkHost withIdentity(Signer identity, Security security) {
    NetworkHost other = withIdentity(PeerId.of(identity.publicKey()), security);
    dialer.securedWith(identity).forEach(other::add);
    return other;
  }

  /** Returns a host like {@link #withIdentity(Signer, Security)} that cannot dial over QUIC. */
  public NetworkHost withIdentity(PeerId other, Security security) {
    return new NetworkHost(other, loop, dialer.transports(), List.of(security), muxer, settings);
  }

  /** Returns whether a transport of this host can dial the address. Thread-safe. */
  public boolean canDial(Multiaddr address) {
    return isServed(address);
  }

  @Override
  public CompletionStage<Stream> open(PeerId peer, List<String> protocols) {
    var open = table.best(peer);
    if (open.isPresent()) {
      return open.get().open(protocols);
    }
    return dialOrFind(peer).thenCompose(connection -> connection.open(protocols));
  }

  /** Dials the known addresses, then those that the peer routing finds. */
  private CompletionStage<Connection> dialOrFind(PeerId peer) {
    CompletionStage<Connection> known = connect(new PeerAddresses(peer, List.of()));
    PeerRouting finder = routing;
    if (finder == null) {
      return known;
    }
    return known
        .handle((connection, failure) ->
            connection == null
                ? elsewhere(peer, Failures.unwrap(failure), finder)
                : CompletableFuture.completedStage(connection))
        .thenCompose(stage -> stage);
  }

  /**
   * Searches for a peer through the peer routing. Addresses that just failed are not dialled again.
   * If the search finds nothing, the failure of the dial is reported.
   */
  private CompletionStage<Connection> elsewhere(
      PeerId peer, DefraException failure, PeerRouting finder) {
    if (failure.code() != ErrorCode.PEER_UNREACHABLE) {
      return CompletableFuture.failedStage(failure);
    }
    List<Multiaddr> tried = peers.addresses(peer);
    CompletionStage<Connection> search =
        searches.search(
            peer,
            wanted ->
                finder.find(wanted).exceptionally(notFound -> new PeerAddresses(wanted, List.of())),
            found -> {
              if (tried.containsAll(found.addresses())) {
                return CompletableFuture.failedStage(failure);
              }
              peers.add(found);
              return connect(new PeerAddresses(peer, List.of()));
            });
    table.best(peer).ifPresent(searches::connected); // connected before the search was registered
    return search;
  }

  private boolean isServed(Multiaddr address) {
    return outbound.serves(address);
  }

  // Inbound connections.

  /**
   * Secures an inbound connection and adds it to the open ones. Call it on the pipe's event loop.
   */
  public void accept(Pipe pipe) {
    if (mayEnter(pipe)) {
      enter(pipe, upgrader.upgrade(pipe, false, null));
    }
  }

  /** Adds an inbound connection to the open ones when its own handshake has secured it. */
  private void accept(Link link, CompletionStage<SecuredConnection> handshake) {
    if (mayEnter(link)) {
      EventLoop.Timer late = link.loop().schedule(settings.handshakeLimit(), link::close);
      enter(link, handshake.whenComplete((secured, failure) -> late.cancel()));
    }
  }

  /** Returns whether a handshake may begin. If not, the connection is closed. */
  private boolean mayEnter(Link link) {
    boolean hasRoom = !isClosed && !isFull();
    boolean mayEnter = hasRoom && inbound.enter(link.remoteAddress(), link.loop().nanoTime());
    if (!mayEnter) {
      link.close();
    }
    return mayEnter;
  }

  private void enter(Link link, CompletionStage<SecuredConnection> handshake) {
    Multiaddr remote = link.remoteAddress();
    handshake
        .thenCompose(secured -> admit(secured, false))
        .whenComplete((connection, failure) -> {
          inbound.leave(remote);
          if (failure != null) {
            LOG.atDebug()
                .addKeyValue("Address", remote)
                .addKeyValue("Error", Failures.unwrap(failure).getMessage())
                .log("Rejected an inbound connection");
          }
        });
  }

  /**
   * Has the gate check a connection, adds it to the table and notifies the listeners. Only then its
   * streams are served, so that no handler sees a stream of an unknown connection.
   */
  private CompletionStage<HostConnection> admit(SecuredConnection secured, boolean isOutbound) {
    if (!secured.link().remoteAddress().isRelayed()) { // the relay's connection counts the others
      secured.link().meter().countIn(traffic);
    }
    EventLoop own = secured.link().loop();
    if (!own.isInside()) { // actions added to a completed stage run on the thread that adds them
      return CompletableFuture.supplyAsync(() -> admit(secured, isOutbound), own)
          .thenCompose(stage -> stage);
    }
    var connection =
        new HostConnection(
            secured, isOutbound, handlers, settings, closed -> loop.execute(() -> remove(closed)));
    secured.link().onMoved(() -> tellIfOpen(connection, listener -> listener.moved(connection)));
    ConnectionGate checker = gate;
    if (checker == null) {
      return add(connection, secured.link());
    }
    return connection
        .check(checker)
        .whenComplete((admitted, failure) -> {
          if (failure != null) {
            connection.close();
          }
        })
        .thenCompose(admitted -> add(connection, secured.link()));
  }

  private CompletionStage<HostConnection> add(HostConnection connection, Link link) {
    var admitted = new CompletableFuture<HostConnection>();
    loop.execute(() -> {
      int ofPeer = table.of(connection.remotePeer()).size();
      boolean isTooMany = isFull() || ofPeer >= settings.connectionsOfPeerMax();
      if (isClosed || (isTooMany && !connection.isOutbound())) {
        link.loop().run(link::close);
        admitted.completeExceptionally(new DefraException(ErrorCode.BUSY, "too many connections"));
        return;
      }
      if (!connection.isOpen()) {
        admitted.completeExceptionally(
            new DefraException(ErrorCode.PEER_CLOSED, "the connection is closed"));
        return;
      }
      // A peer that has restarted or moved cannot close its old connections, which are still
      // used.
      table.of(connection.remotePeer()).forEach(HostConnection::probe);
      table.add(connection);
      tell(listener -> listener.connected(connection));
      connection.loop().execute(connection::start);
      admitted.complete(connection);
      outbound.connected(connection);
      searches.connected(connection);
      if (!table.replaceable(connection.remotePeer()).isEmpty()) {
        loop.schedule(settings.relayedGrace(), () -> closeReplaced(connection.remotePeer()));
      }
      trim();
    });
    return admitted;
  }

  /** Closes relayed connections to a peer if there is a direct one. */
  private void closeReplaced(PeerId peer) {
    table.replaceable(peer).forEach(HostConnection::close);
  }

  private void remove(HostConnection connection) {
    if (table.remove(connection)) {
      tell(listener -> listener.disconnected(connection));
    }
  }

  private void trim() {
    if (table.count() > settings.connectionsHigh()) {
      table
          .surplus(settings.connectionsLow(), settings.trimGrace().toNanos(), this::isNeeded)
          .forEach(HostConnection::close);
    }
  }

  private void tell(Consumer<ConnectionListener> news) {
    for (ConnectionListener listener : listeners) {
      try {
        news.accept(listener);
      } catch (RuntimeException fault) {
        LOG.atError().setCause(fault).log("Connection listener failed");
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    own.close();
    loop.execute(() -> new ArrayList<>(table.all()).forEach(Connection::close));
  }
}
