package io.defradb.libp2p.transport.websocket;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import io.defradb.libp2p.transport.tcp.SocketLayer;
import io.defradb.libp2p.transport.tcp.TcpSockets;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * The libp2p WebSocket transport: dials and listens on {@code /tcp/…/ws}, {@code /tcp/…/tls/ws} and
 * {@code /tcp/…/wss}, for peers in browsers and behind reverse proxies. A dialled address can end
 * with {@code /http-path/…}. Listeners accept every path.
 */
public final class WebSocketTransport implements Transport {
  private final TcpSockets sockets;
  private final Executor blocking;
  private final WebSocketTls tls;

  /**
   * Creates a transport.
   *
   * @param blocking loads the certificates of authorities; its queue must be bounded
   */
  public WebSocketTransport(TcpSockets sockets, Executor blocking, WebSocketTls tls) {
    this.sockets = sockets;
    this.blocking = blocking;
    this.tls = tls;
  }

  @Override
  public boolean serves(Multiaddr address) {
    return WebSocketAddress.of(address).isPresent();
  }

  @Override
  public boolean canListen(Multiaddr address) {
    return WebSocketAddress.of(address)
        .filter(parsed -> TcpSockets.canListen(parsed.tcp()))
        .isPresent();
  }

  @Override
  public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
    WebSocketAddress target = WebSocketAddress.of(address).orElseThrow();
    if (!target.isSecure()) {
      return sockets.dial(target.tcp(), limit, new ClientLayer(target, Optional.empty()));
    }
    try {
      return CompletableFuture.supplyAsync(tls.client(), blocking)
          .thenCompose(context ->
              sockets.dial(target.tcp(), limit, new ClientLayer(target, Optional.of(context))));
    } catch (RejectedExecutionException busy) {
      return CompletableFuture.failedStage(
          new DefraException(ErrorCode.BUSY, "too many name lookups are running", busy));
    }
  }

  /**
   * Listens like {@link Transport#listen}. Throws {@code INVALID_ARGUMENT} for a secure address if
   * there is no certificate.
   */
  @Override
  public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
    WebSocketAddress own = WebSocketAddress.of(address).orElseThrow();
    Supplier<SSLEngine> engines = tls.server();
    if (own.isSecure() && engines == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a certificate is needed to listen on a secure WebSocket",
          "Address",
          address);
    }
    Optional<Supplier<SSLEngine>> used =
        own.isSecure() ? Optional.ofNullable(engines) : Optional.empty();
    return sockets.listen(own.tcp(), new ServerLayer(own, used), accepted);
  }

  /** Responds to the request of a connection, on its event loop, and passes its pipe on. */
  public void adopt(UpgradedConnection connection, Consumer<Pipe> accepted) {
    var own = WebSocketAddress.of(Multiaddr.parse("/ip4/0.0.0.0/tcp/0/ws")).orElseThrow();
    Channel channel = connection.channel();
    channel.attr(SocketLayer.PROXIED).set(true); // a proxy need not reveal itself
    accepted.accept(
        sockets.adopt(channel, connection.client(), new ServerLayer(own, Optional.empty())));
    HttpRequest head = connection.request();
    channel
        .pipeline()
        .context(HttpServerCodec.class)
        .fireChannelRead(
            new DefaultFullHttpRequest(
                head.protocolVersion(),
                head.method(),
                "/",
                Unpooled.EMPTY_BUFFER,
                head.headers(),
                EmptyHttpHeaders.INSTANCE));
  }
}
