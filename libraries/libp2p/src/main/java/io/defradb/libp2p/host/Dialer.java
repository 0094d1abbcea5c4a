package io.defradb.libp2p.host;

import io.defradb.crypto.Signer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.muxer.SecuredTransport;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Selects the libp2p transport for a multiaddr and uses it to listen, or to dial and secure a
 * connection. Thread-safe.
 */
final class Dialer {
  /** The ways to open a connection, which differ in source port and handshake role. */
  enum Way {
    /** From any free port. */
    NEW_PORT(true),
    /** From the port on which the host listens, so that routers map both to one address. */
    LISTEN_PORT(true),
    /**
     * From the listen port, at the moment when the peer dials this host, too. The peer is the
     * client of all further protocols.
     */
    AS_SERVER(false);

    private final boolean isClient;

    Way(boolean isClient) {
      this.isClient = isClient;
    }

    /** Returns whether this host has the client's role in security and multiplexing. */
    boolean isClient() {
      return isClient;
    }
  }

  private final List<Transport> transports;
  private final List<SecuredTransport> secured = new CopyOnWriteArrayList<>();
  private final Upgrader upgrader;

  Dialer(List<Transport> transports, Upgrader upgrader) {
    this.transports = new CopyOnWriteArrayList<>(transports);
    this.upgrader = upgrader;
  }

  void add(Transport transport) {
    transports.add(transport);
  }

  List<Transport> transports() {
    return transports;
  }

  void add(SecuredTransport transport) {
    secured.add(transport);
  }

  boolean serves(Multiaddr address) {
    return securedBy(address).isPresent()
        || transports.stream().anyMatch(transport -> transport.serves(address));
  }

  /**
   * Returns whether the address can be dialled {@link Way#AS_SERVER}. In QUIC the peer that dials
   * is always the client.
   */
  boolean canBeServer(Multiaddr address) {
    return securedBy(address).isEmpty();
  }

  /** Lets a peer in that cannot be dialled as a server; see {@link SecuredTransport#punchHole}. */
  Optional<EventLoop.Timer> punchHole(Multiaddr address) {
    return securedBy(address).flatMap(transport -> transport.punchHole(address));
  }

  /** Returns the transports that secure their connections, for dials with another identity. */
  List<SecuredTransport> securedWith(Signer identity) {
    return secured.stream().flatMap(each -> each.withIdentity(identity).stream()).toList();
  }

  private Optional<SecuredTransport> securedBy(Multiaddr address) {
    return secured.stream().filter(transport -> transport.serves(address)).findFirst();
  }

  /** Returns the transport that dials an address. Throws {@code INVALID_ARGUMENT} without one. */
  private Transport transport(Multiaddr address) {
    return first(transport -> transport.serves(address), "no transport for address", address);
  }

  /**
   * Listens on an address. Throws {@code ADDRESS_IN_USE}, {@code INVALID_ARGUMENT} if no transport
   * supports the address, or {@code UNSUPPORTED} if this platform lacks its protocol.
   */
  Transport.Listener listen(
      Multiaddr address, Consumer<Pipe> accepted, SecuredTransport.Acceptor acceptor) {
    return secured.stream()
        .filter(transport -> transport.canListen(address))
        .findFirst()
        .map(transport -> transport.listen(address, acceptor))
        .orElseGet(() ->
            first(
                    transport -> transport.canListen(address),
                    "cannot listen on this address",
                    address)
                .listen(address, accepted));
  }

  private Transport first(Predicate<Transport> isUsable, String otherwise, Multiaddr address) {
    return transports.stream()
        .filter(isUsable)
        .findFirst()
        .orElseThrow(
            () -> new DefraException(ErrorCode.INVALID_ARGUMENT, otherwise, "Address", address));
  }

  /** Dials one address. The peer there must be {@code peer}, unless that is {@code null}. */
  CompletionStage<SecuredConnection> dial(
      @Nullable PeerId peer, Multiaddr address, Duration limit, Way way) {
    Optional<SecuredTransport> whole = securedBy(address);
    if (whole.isPresent()) {
      return way == Way.NEW_PORT
          ? whole.get().dial(address, peer, limit)
          : whole.get().dialFromListenPort(address, peer, limit);
    }
    Multiaddr full = peer != null && address.isRelayed() ? peer.in(address) : address;
    Transport transport = transport(full);
    CompletionStage<Pipe> dialled =
        way == Way.NEW_PORT
            ? transport.dial(full, limit)
            : transport.dialFromListenPort(full, limit);
    return dialled.thenCompose(
        pipe -> onLoop(pipe.loop(), () -> upgrader.upgrade(pipe, way.isClient(), peer)));
  }

  /**
   * Runs {@code work} on the given loop. Needed because an action added to a completed stage runs
   * on the thread that adds it.
   */
  private static <T> CompletionStage<T> onLoop(EventLoop loop, Supplier<CompletionStage<T>> work) {
    return loop.isInside()
        ? work.get()
        : CompletableFuture.supplyAsync(work, loop).thenCompose(stage -> stage);
  }
}
