package io.defradb.libp2p.quic;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.muxer.HostResourceLimits;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.muxer.SecuredTransport;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.tls.TlsCredentials;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.NameLookup;
import io.defradb.libp2p.transport.Transport;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelBootstrap;
import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens the UDP sockets of libp2p's QUIC transport, and dials and accepts QUIC connections on them.
 * There is one socket for each listen address, with its inbound connections and those that are
 * dialled from there, and one for each other dialled connection. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing a channel is irrelevant
final class QuicSockets {
  /** Buffer size for bursts between two runs of the event loop. The system may allow less. */
  private static final int SOCKET_BUFFER_BYTES = 2 << 20;

  private final TcpLoops loops;
  private final PeerId self;
  private final HostResourceLimits limits;
  private final SecureRandom random;
  private final TlsCredentials credentials;
  private final QuicCodecs codecs;
  private final List<QuicListener> listening = new CopyOnWriteArrayList<>();

  /** Loads the native library. Throws {@code UNSUPPORTED} if this platform lacks it. */
  QuicSockets(
      TcpLoops loops,
      PeerId self,
      TlsCredentials credentials,
      HostResourceLimits limits,
      SecureRandom random) {
    this.loops = loops;
    this.self = self;
    this.limits = limits;
    this.random = random;
    this.credentials = credentials;
    this.codecs = new QuicCodecs(credentials, random);
  }

  /**
   * Connects to the first address that responds. {@code limit} is the timeout for all of them
   * together.
   */
  CompletionStage<SecuredConnection> dial(
      List<InetAddress> addresses, int port, @Nullable PeerId expected, Duration limit) {
    return dialEach(addresses, port, limit, (target, each) -> dial(target, expected, each));
  }

  /** Connects like {@link #dial}, but from a socket on which this host listens, if possible. */
  CompletionStage<SecuredConnection> dialFromListenPort(
      List<InetAddress> addresses, int port, @Nullable PeerId expected, Duration limit) {
    return dialEach(
        addresses,
        port,
        limit,
        (target, each) ->
            listenerFor(target.getAddress())
                .map(listener -> dial(listener, target, expected, each))
                .orElseGet(() -> dial(target, expected, each)));
  }

  private static CompletionStage<SecuredConnection> dialEach(
      List<InetAddress> addresses,
      int port,
      Duration limit,
      BiFunction<InetSocketAddress, Duration, CompletionStage<SecuredConnection>> attempt) {
    Duration each = limit.dividedBy(addresses.size());
    CompletionStage<SecuredConnection> dialled =
        attempt.apply(new InetSocketAddress(addresses.get(0), port), each);
    for (InetAddress next : addresses.subList(1, addresses.size())) {
      dialled =
          dialled.exceptionallyCompose(
              failure -> attempt.apply(new InetSocketAddress(next, port), each));
    }
    return dialled;
  }

  private Optional<QuicListener> listenerFor(InetAddress target) {
    return listening.stream().filter(listener -> listener.canReach(target)).findFirst();
  }

  /** Dials from a new port. */
  private CompletionStage<SecuredConnection> dial(
      InetSocketAddress target, @Nullable PeerId expected, Duration limit) {
    var dialled = new CompletableFuture<SecuredConnection>();
    // A connected socket reports at once that the target port is closed.
    var errors = new SocketErrors(cause -> dialled.completeExceptionally(unreachable(cause)));
    ChannelFuture connecting =
        socket(loops.group(), target.getAddress(), () -> List.of(codecs.client(), errors))
            .connect(target);
    connecting.addListener(connected -> {
      if (connected.isSuccess()) {
        Channel socket = connecting.channel();
        handshake(
            QuicChannel.newBootstrap(socket),
            expected,
            limit,
            channel -> channel.closeFuture().addListener(closed -> socket.close()),
            dialled);
      } else {
        dialled.completeExceptionally(unreachable(connected.cause()));
      }
    });
    return dialled;
  }

  private CompletionStage<SecuredConnection> dial(
      QuicListener from, InetSocketAddress target, @Nullable PeerId expected, Duration limit) {
    var dialled = new CompletableFuture<SecuredConnection>();
    ByteBuffer id = PacketRouter.newId(random);
    QuicChannelBootstrap connection =
        QuicChannel.newBootstrap(from.socket())
            .remoteAddress(target)
            .localConnectionAddress(new QuicConnectionAddress(id));
    handshake(connection, expected, limit, channel -> from.add(channel, id), dialled);
    return dialled;
  }

  /**
   * Opens a connection over a socket.
   *
   * @param opened receives the connection before its first packet is sent
   * @param dialled receives the result; its failure closes the connection
   */
  private void handshake(
      QuicChannelBootstrap connection,
      @Nullable PeerId expected,
      Duration limit,
      Consumer<QuicChannel> opened,
      CompletableFuture<SecuredConnection> dialled) {
    var created = new CompletableFuture<QuicChannel>();
    var initializer =
        new ChannelInitializer<QuicChannel>() {
          @Override
          protected void initChannel(QuicChannel channel) {
            created.complete(channel);
            var link = new QuicLink(channel, loops, self, expected, credentials, limits);
            channel.pipeline().addLast(link);
            opened.accept(channel);
            link.handshake()
                .whenComplete((secured, failure) -> {
                  if (failure != null) {
                    dialled.completeExceptionally(failure);
                  } else if (!dialled.complete(secured)) {
                    link.close();
                  }
                });
            dialled.whenComplete((secured, failure) -> {
              if (failure != null) {
                link.loop().run(link::close);
              }
            });
          }
        };
    connection
        .handler(initializer)
        .option(ChannelOption.AUTO_READ, false) // until the host can receive streams
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) limit.toMillis())
        .connect()
        .addListener(connected -> {
          if (!connected.isSuccess()) {
            QuicChannel channel = created.getNow(null);
            dialled.completeExceptionally(
                credentials
                    .rejection(channel == null ? null : channel.sslEngine())
                    .orElseGet(() -> unreachable(connected.cause())));
          }
        });
  }

  /** Sends packets that open this host's router; see {@link SecuredTransport#punchHole}. */
  Optional<EventLoop.Timer> punchHole(InetSocketAddress peer) {
    return listenerFor(peer.getAddress())
        .map(listener -> PunchingPackets.send(listener.socket(), peer, random));
  }

  private static DefraException unreachable(Throwable cause) {
    return new DefraException(
        ErrorCode.PEER_UNREACHABLE, "cannot connect", "Reason", reason(cause));
  }

  private static String reason(Throwable cause) {
    return switch (cause) {
      case PortUnreachableException _ -> "no program listens on this UDP port";
      case ConnectTimeoutException _ -> "no response, perhaps because a firewall blocks UDP";
      default -> String.valueOf(cause.getMessage());
    };
  }

  /**
   * Prepares a socket for IP addresses like the given one.
   *
   * @param group the event loops of which one is used
   * @param handlers creates the handlers of its packets
   */
  private static Bootstrap socket(
      EventLoopGroup group, InetAddress ip, Supplier<List<ChannelHandler>> handlers) {
    SocketProtocolFamily family =
        ip instanceof Inet4Address ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
    return new Bootstrap()
        .group(group)
        .channelFactory(() -> new NioDatagramChannel(family))
        .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
        .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel socket) {
                socket.pipeline().addLast(handlers.get().toArray(ChannelHandler[]::new));
              }
            });
  }

  /** Listens on an address; see {@link SecuredTransport#listen}. */
  Transport.Listener listen(Multiaddr address, SecuredTransport.Acceptor acceptor) {
    InetAddress ip = NameLookup.ip(address);
    IoEventLoop loop = loops.group().next();
    var connections = new DefaultChannelGroup(loop);
    Function<QuicChannel, CompletionStage<?>> accept =
        channel -> {
          connections.add(channel);
          var link = new QuicLink(channel, loops, self, null, credentials, limits);
          channel.pipeline().addLast(link);
          acceptor.accept(link, link.handshake());
          return link.handshake();
        };
    ChannelHandler inboundCodec = codecs.server(accept);
    var router = new PacketRouter(inboundCodec);
    ChannelFuture binding =
        socket(
                loop,
                ip,
                () -> List.of(router, inboundCodec, codecs.client(), new SocketErrors(cause -> {})))
            .bind(ip, NameLookup.port(address))
            .awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new DefraException(
          ErrorCode.ADDRESS_IN_USE,
          "failed to listen on any addresses",
          "Address",
          address,
          "Reason",
          String.valueOf(binding.cause().getMessage()));
    }
    int port = ((InetSocketAddress) binding.channel().localAddress()).getPort();
    var bound = new InetSocketAddress(ip, port);
    var listener = new QuicListener(binding.channel(), bound, router, connections);
    listening.add(listener);
    binding.channel().closeFuture().addListener(closed -> listening.remove(listener));
    return listener;
  }
}
