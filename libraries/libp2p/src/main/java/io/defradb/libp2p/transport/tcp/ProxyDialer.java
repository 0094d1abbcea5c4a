package io.defradb.libp2p.transport.tcp;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.NameLookup;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.proxy.HttpProxy;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.resolver.NoopAddressResolverGroup;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Dials through the tunnels of an HTTP proxy. The proxy resolves the target's name, because a
 * closed network often cannot. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing a channel is irrelevant
record ProxyDialer(HttpProxy proxy, TcpLoops loops, NameLookup names) {
  private static final Pattern STATUS = Pattern.compile("status: (\\d{3})");

  /** The name becomes part of an HTTP request, and any peer may announce an address. */
  private static final Pattern HOST = Pattern.compile("[\\w.:-]+");

  boolean serves(Multiaddr tcp) {
    return HOST.matcher(host(tcp)).matches() && proxy.serves(host(tcp), NameLookup.port(tcp));
  }

  private static String host(Multiaddr tcp) {
    return tcp.parts().getFirst().valueText();
  }

  /** Connects to a TCP address. {@code bootstrap} has the options of the socket. */
  CompletionStage<Pipe> dial(
      Bootstrap bootstrap, Multiaddr tcp, Duration limit, SocketLayer layer) {
    return names
        .find(Multiaddr.parse("/dns/" + proxy.host() + "/tcp/" + proxy.port()))
        .handle((found, unknown) -> {
          if (found == null) {
            throw failure(proxy + " has an unknown name");
          }
          return new InetSocketAddress(found.getFirst(), proxy.port());
        })
        .thenCompose(address -> tunnel(bootstrap, address, tcp, limit, layer));
  }

  private CompletionStage<Pipe> tunnel(
      Bootstrap bootstrap,
      InetSocketAddress address,
      Multiaddr tcp,
      Duration limit,
      SocketLayer layer) {
    HttpHeaders headers = new DefaultHttpHeaders();
    proxy.authorization().ifPresent(value -> headers.set("Proxy-Authorization", value));
    var tunnel = new HttpProxyHandler(address, headers);
    tunnel.setConnectTimeoutMillis(limit.toMillis());
    var early =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close(); // the dial reports the failure
          }
        };
    var dialled = new CompletableFuture<Pipe>();
    ChannelFuture connecting =
        bootstrap
            .resolver(NoopAddressResolverGroup.INSTANCE)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    loops.own(channel);
                    layer.addTo(channel.pipeline().addLast(tunnel));
                    channel.pipeline().addLast(early);
                    tunnel
                        .connectFuture()
                        .addListener(done ->
                            opened(
                                done,
                                channel,
                                () -> new TcpPipe(channel, tcp, layer, loops),
                                dialled));
                  }
                })
            .connect(InetSocketAddress.createUnresolved(host(tcp), NameLookup.port(tcp)));
    connecting.addListener(connected -> {
      if (!connected.isSuccess()) {
        dialled.completeExceptionally(failure(describe(connected.cause())));
      }
    });
    return dialled;
  }

  private void opened(
      Future<?> tunnel, Channel channel, Supplier<TcpPipe> pipes, CompletableFuture<Pipe> dialled) {
    if (!tunnel.isSuccess()) {
      dialled.completeExceptionally(failure(describe(tunnel.cause())));
      return;
    }
    TcpPipe pipe = pipes.get();
    channel.pipeline().removeLast();
    channel.pipeline().addLast(pipe);
    channel.config().setAutoRead(true);
    if (!dialled.complete(pipe)) {
      channel.close();
    }
  }

  private String describe(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    Matcher status = STATUS.matcher(message);
    return status.find()
        ? proxy.refusal(Integer.parseInt(status.group(1)))
        : proxy + " is unavailable: " + message;
  }

  private static DefraException failure(String reason) {
    return new DefraException(ErrorCode.PEER_UNREACHABLE, reason);
  }
}
