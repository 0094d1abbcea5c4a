package io.defradb.libp2p.quic;

import io.defradb.crypto.Signer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.muxer.HostResourceLimits;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.muxer.SecuredTransport;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.tls.TlsSecurity;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.NameLookup;
import io.defradb.libp2p.transport.Transport;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.defradb.logging.Loggers;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The libp2p QUIC transport: dials and listens on {@code /udp/…/quic-v1} multiaddrs. The native
 * library and the classes that use it are loaded with the first such address, so that hosts without
 * a QUIC address start faster. Without the library, or with Netty 4.1, listening and dialling fail
 * with that reason, and the host uses the other addresses of its peers.
 */
public final class QuicTransport implements SecuredTransport {
  private static final Logger LOG = Loggers.get("net");

  private final TcpLoops loops;
  private final Executor blocking;
  private final NameLookup names;
  private final PeerId self;
  private final TlsSecurity tls;
  private final HostResourceLimits limits;
  private final SecureRandom random;
  private volatile @Nullable QuicSockets sockets;
  private volatile @Nullable DefraException unavailable;

  /**
   * Creates a transport.
   *
   * @param blocking loads the native library and resolves names; its queue must be bounded
   * @param self the host's own ID
   * @param tls provides the host's certificate
   * @param limits the limits of the host, which its other connections share
   */
  public QuicTransport(
      TcpLoops loops,
      Executor blocking,
      PeerId self,
      TlsSecurity tls,
      HostResourceLimits limits,
      SecureRandom random) {
    this.loops = loops;
    this.blocking = blocking;
    this.names = new NameLookup(blocking);
    this.self = self;
    this.tls = tls;
    this.limits = limits;
    this.random = random;
  }

  @Override
  public boolean serves(Multiaddr address) {
    return isQuic(address);
  }

  @Override
  public boolean canListen(Multiaddr address) {
    return isQuic(address) && NameLookup.isIp(address);
  }

  private static boolean isQuic(Multiaddr address) {
    return NameLookup.canFind(address, AddressProtocol.UDP, AddressProtocol.QUIC_V1);
  }

  @Override
  public CompletionStage<SecuredConnection> dial(
      Multiaddr address, @Nullable PeerId expected, Duration limit) {
    return opened()
        .thenCombine(
            names.find(address),
            (open, found) -> open.dial(found, NameLookup.port(address), expected, limit))
        .thenCompose(dialled -> dialled);
  }

  @Override
  public CompletionStage<SecuredConnection> dialFromListenPort(
      Multiaddr address, @Nullable PeerId expected, Duration limit) {
    return opened()
        .thenCombine(
            names.find(address),
            (open, found) ->
                open.dialFromListenPort(found, NameLookup.port(address), expected, limit))
        .thenCompose(dialled -> dialled);
  }

  @Override
  public Optional<EventLoop.Timer> punchHole(Multiaddr address) {
    QuicSockets open = sockets;
    return open != null && NameLookup.isIp(address)
        ? open.punchHole(new InetSocketAddress(NameLookup.ip(address), NameLookup.port(address)))
        : Optional.empty();
  }

  @Override
  public Optional<SecuredTransport> withIdentity(Signer identity) {
    if (unavailable != null) {
      return Optional.empty();
    }
    return Optional.of(
        new QuicTransport(
            loops,
            blocking,
            PeerId.of(identity.publicKey()),
            tls.withIdentity(identity),
            limits,
            random));
  }

  private CompletionStage<QuicSockets> opened() {
    QuicSockets open = sockets;
    if (open != null) {
      return CompletableFuture.completedStage(open);
    }
    DefraException reason = unavailable;
    if (reason != null) {
      return CompletableFuture.failedStage(reason);
    }
    try {
      return CompletableFuture.supplyAsync(this::open, blocking);
    } catch (RejectedExecutionException busy) {
      return CompletableFuture.failedStage(
          new DefraException(ErrorCode.BUSY, "too many name lookups are running", busy));
    }
  }

  /** Loads the native library, once. Throws {@code UNSUPPORTED} if this platform lacks it. */
  private synchronized QuicSockets open() {
    QuicSockets open = sockets;
    if (open == null) {
      try {
        requireNettyWithQuic();
        open = new QuicSockets(loops, self, tls.credentials(), limits, random);
      } catch (DefraException missing) {
        if (unavailable == null) {
          LOG.atInfo()
              .addKeyValue("Reason", missing.getMessage())
              .log("QUIC is not available; other transports are used");
        }
        unavailable = missing;
        throw missing;
      }
      sockets = open;
    }
    return open;
  }

  /** Checks the application's Netty before any class that needs version 4.2 is linked. */
  private static void requireNettyWithQuic() {
    try {
      ClassLoader loader = QuicTransport.class.getClassLoader();
      Class.forName("io.netty.channel.IoEventLoop", false, loader);
      Class.forName("io.netty.handler.codec.quic.Quic", false, loader);
    } catch (ClassNotFoundException missing) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED,
          "QUIC needs Netty 4.2 with its QUIC codec, which this application lacks; use a /tcp address");
    }
  }

  @Override
  public Transport.Listener listen(Multiaddr address, Acceptor acceptor) {
    return open().listen(address, acceptor);
  }
}
