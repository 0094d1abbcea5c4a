package io.defradb.libp2p.transport.tcp;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.NameLookup;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import io.defradb.proxy.HttpProxy;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Dials and accepts TCP connections with Netty for libp2p's TCP and WebSocket transports. Each
 * transport has its own {@link SocketLayer}. Several nodes may listen on one port. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing a channel is irrelevant
public final class TcpSockets {
  private static final int WRITE_LOW_BYTES = 64 * 1024;
  private static final int WRITE_HIGH_BYTES = 256 * 1024;
  private static final int WAITING_TO_BE_ACCEPTED_MAX = 256;

  private final TcpLoops loops;
  private final NameLookup names;
  private final List<TcpListener> listening = new CopyOnWriteArrayList<>();
  private volatile @Nullable ProxyDialer proxied;

  /**
   * Creates the sockets of a host.
   *
   * @param blocking runs the blocking name resolution; its queue must be bounded
   */
  public TcpSockets(TcpLoops loops, Executor blocking) {
    this.loops = loops;
    this.names = new NameLookup(blocking);
  }

  /** Returns whether the address is an IP address or host name with a TCP port, and no more. */
  public static boolean canDial(Multiaddr tcp) {
    return NameLookup.canFind(tcp, AddressProtocol.TCP);
  }

  /** Returns whether the address is an IP address with a TCP port, and no more. */
  public static boolean canListen(Multiaddr tcp) {
    return canDial(tcp) && NameLookup.isIp(tcp);
  }

  /** Lets later dials use a proxy. */
  public void dialThrough(HttpProxy proxy) {
    proxied = new ProxyDialer(proxy, loops, names);
  }

  /**
   * Connects to a TCP address; see {@link Transport#dial}. With a proxy, it tries both ways, so a
   * proxy that is meant for other programs cuts off no peer. A private IP address is dialled
   * directly first.
   */
  public CompletionStage<Pipe> dial(Multiaddr tcp, Duration limit, SocketLayer layer) {
    ProxyDialer proxy = proxied;
    if (proxy == null || !proxy.serves(tcp)) {
      return dialDirectly(tcp, limit, layer);
    }
    Duration each = limit.dividedBy(2);
    Supplier<CompletionStage<Pipe>> direct = () -> dialDirectly(tcp, each, layer);
    Supplier<CompletionStage<Pipe>> tunnelled = () -> proxy.dial(bootstrap(each), tcp, each, layer);
    return NameLookup.isIp(tcp) && tcp.reach() != AddressReach.PUBLIC
        ? either(direct, tunnelled)
        : either(tunnelled, direct);
  }

  private static CompletionStage<Pipe> either(
      Supplier<CompletionStage<Pipe>> first, Supplier<CompletionStage<Pipe>> second) {
    return first
        .get()
        .exceptionallyCompose(one ->
            second
                .get()
                .exceptionally(other -> {
                  throw new DefraException(
                      ErrorCode.PEER_UNREACHABLE, reason(one) + "; then: " + reason(other));
                }));
  }

  private static String reason(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
    return String.valueOf((cause == null ? failure : cause).getMessage());
  }

  private CompletionStage<Pipe> dialDirectly(Multiaddr tcp, Duration limit, SocketLayer layer) {
    return names.find(tcp).thenCompose(found -> connect(found, NameLookup.port(tcp), limit, layer));
  }

  /**
   * Takes over a connection that another server has accepted. Call it on the channel's event loop.
   *
   * @param peer the other end, or the client of a reverse proxy there
   */
  public Pipe adopt(Channel channel, InetSocketAddress peer, SocketLayer layer) {
    loops.own(channel);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
    layer.addTo(channel.pipeline());
    var pipe = new TcpPipe(channel, TcpPipe.address(peer), layer, loops);
    channel.pipeline().addLast(pipe);
    return pipe;
  }

  /** Connects from a listen port if possible; see {@link Transport#dialFromListenPort}. */
  public CompletionStage<Pipe> dialFromListenPort(
      Multiaddr tcp, Duration limit, SocketLayer layer) {
    return names
        .find(tcp)
        .thenCompose(
            found -> connect(found, NameLookup.port(tcp), ip -> source(ip, layer), limit, layer));
  }

  CompletionStage<Pipe> connect(
      List<InetAddress> addresses, int port, Duration limit, SocketLayer layer) {
    return connect(addresses, port, _ -> null, limit, layer);
  }

  /**
   * Connects to the first address that responds. {@code limit} is the timeout for all of them
   * together.
   *
   * @param sources returns the local address for each target, {@code null} = any
   */
  private CompletionStage<Pipe> connect(
      List<InetAddress> addresses,
      int port,
      Function<InetAddress, @Nullable InetSocketAddress> sources,
      Duration limit,
      SocketLayer layer) {
    Duration each = limit.dividedBy(addresses.size());
    InetAddress first = addresses.get(0);
    CompletionStage<Pipe> dialled =
        connect(new InetSocketAddress(first, port), sources.apply(first), each, layer);
    for (InetAddress next : addresses.subList(1, addresses.size())) {
      dialled =
          dialled.exceptionallyCompose(failure ->
              connect(new InetSocketAddress(next, port), sources.apply(next), each, layer));
    }
    return dialled;
  }

  /**
   * Returns the listen address from which the target can be dialled; {@code null} = none. Peers
   * that dial back use the same protocols, so the listener must have the same layer.
   */
  private @Nullable InetSocketAddress source(InetAddress target, SocketLayer layer) {
    return listening.stream()
        .filter(listener -> listener.address().equals(layer.address(listener.tcp())))
        .map(TcpListener::bound)
        .filter(own -> own.getAddress() instanceof Inet4Address == target instanceof Inet4Address)
        .filter(own ->
            own.getAddress().isLoopbackAddress() == target.isLoopbackAddress()
                || own.getAddress().isAnyLocalAddress())
        .findFirst()
        .orElse(null);
  }

  /**
   * Connects to one address.
   *
   * @param source the local address, {@code null} = any. If it cannot be used, any other is
   */
  private CompletionStage<Pipe> connect(
      InetSocketAddress target,
      @Nullable InetSocketAddress source,
      Duration limit,
      SocketLayer layer) {
    var dialled = new CompletableFuture<Pipe>();
    Bootstrap bootstrap =
        bootstrap(limit)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    loops.own(channel);
                    layer.addTo(channel.pipeline());
                  }
                });
    if (source != null) {
      bootstrap
          .option(ChannelOption.SO_REUSEADDR, true)
          .option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
    }
    ChannelFuture connecting =
        source == null ? bootstrap.connect(target) : bootstrap.connect(target, source);
    connecting.addListener(connected -> {
      if (source != null && isOfSource(connected.cause())) {
        connect(target, null, limit, layer).whenComplete(completing(dialled));
        return;
      }
      if (!connected.isSuccess()) {
        dialled.completeExceptionally(
            new DefraException(
                ErrorCode.PEER_UNREACHABLE,
                "cannot connect",
                "Reason",
                String.valueOf(connected.cause().getMessage())));
        return;
      }
      var pipe = new TcpPipe(connecting.channel(), layer, loops);
      connecting.channel().pipeline().addLast(pipe);
      connecting.channel().config().setAutoRead(true);
      if (!dialled.complete(pipe)) {
        connecting.channel().close();
      }
    });
    return dialled;
  }

  private Bootstrap bootstrap(Duration limit) {
    return new Bootstrap()
        .group(loops.executors())
        .channel(NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.AUTO_READ, false) // until the pipe can receive data
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) limit.toMillis())
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark());
  }

  /** Returns whether a dial failed because its local address is in use or unsuitable. */
  private static boolean isOfSource(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof BindException || failure.getCause() instanceof BindException);
  }

  private static BiConsumer<Pipe, Throwable> completing(CompletableFuture<Pipe> dialled) {
    return (pipe, failure) -> {
      if (pipe == null) {
        dialled.completeExceptionally(failure);
      } else if (!dialled.complete(pipe)) {
        pipe.close();
      }
    };
  }

  private static WriteBufferWaterMark waterMark() {
    return new WriteBufferWaterMark(WRITE_LOW_BYTES, WRITE_HIGH_BYTES);
  }

  /** Listens on a TCP address; see {@link Transport#listen}. */
  public Transport.Listener listen(Multiaddr tcp, SocketLayer layer, Consumer<Pipe> accepted) {
    InetAddress ip = NameLookup.ip(tcp);
    ChannelFuture binding =
        new ServerBootstrap()
            .group(loops.executors())
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, WAITING_TO_BE_ACCEPTED_MAX)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    loops.own(channel);
                    layer.addTo(channel.pipeline());
                    var pipe = new TcpPipe(channel, layer, loops);
                    channel.pipeline().addLast(pipe);
                    accepted.accept(pipe);
                  }
                })
            .bind(ip, NameLookup.port(tcp))
            .awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new DefraException(
          ErrorCode.ADDRESS_IN_USE,
          "failed to listen on any addresses",
          "Address",
          layer.address(tcp),
          "Reason",
          String.valueOf(binding.cause().getMessage()));
    }
    int port = ((InetSocketAddress) binding.channel().localAddress()).getPort();
    var listener = new TcpListener(binding.channel(), new InetSocketAddress(ip, port), layer);
    listening.add(listener);
    // By identity: generating the record's equals would take a third of the time of a node's stop.
    binding
        .channel()
        .closeFuture()
        .addListener(closed -> listening.removeIf(it -> it.channel() == binding.channel()));
    return listener;
  }

  /**
   * A server socket.
   *
   * @param bound the requested IP, because the system may report the IPv4 wildcard as the IPv6 one,
   *     and the actual port
   */
  private record TcpListener(Channel channel, InetSocketAddress bound, SocketLayer layer)
      implements Transport.Listener {
    @Override
    public Multiaddr address() {
      return layer.address(tcp());
    }

    Multiaddr tcp() {
      return Multiaddr.tcp(bound.getAddress().getAddress(), bound.getPort());
    }

    @Override
    public void close() {
      channel.close();
    }
  }
}
