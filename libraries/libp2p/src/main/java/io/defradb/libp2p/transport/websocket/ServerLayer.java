package io.defradb.libp2p.transport.websocket;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.tcp.SocketLayer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Sets up the Netty pipeline of an inbound libp2p WebSocket connection: optional TLS, the HTTP
 * upgrade and WebSocket framing. The pipe exists before the WebSocket is open, so that the host's
 * limits of connections and handshakes include its HTTP request.
 *
 * @param tls creates the engine of a connection; empty = without TLS
 */
record ServerLayer(WebSocketAddress own, Optional<Supplier<SSLEngine>> tls) implements SocketLayer {
  /** Maximum size of a frame, which is in memory as a whole. Peers send up to 64 KiB. */
  static final int FRAME_BYTES_MAX = 256 * 1024;

  /** Maximum size of the body of an HTTP request or response that opens a WebSocket. */
  static final int HTTP_BODY_BYTES_MAX = 8 * 1024;

  private static final String EVERY_PATH = "/";

  @Override
  public void addTo(ChannelPipeline handlers) {
    tls.ifPresent(engines -> handlers.addLast(new SslHandler(engines.get())));
    if (handlers.get(HttpServerCodec.class) == null) { // an adopted connection has its codec
      handlers.addLast(new HttpServerCodec());
    }
    handlers.addLast(
        new HttpObjectAggregator(HTTP_BODY_BYTES_MAX),
        new ProxyDetector(),
        new WebSocketServerProtocolHandler(
            WebSocketServerProtocolConfig.newBuilder()
                .websocketPath(EVERY_PATH)
                .checkStartsWith(true)
                .maxFramePayloadLength(FRAME_BYTES_MAX)
                .build()),
        new BinaryMessageCodec());
  }

  @Override
  public Multiaddr address(Multiaddr tcp) {
    return own.at(tcp);
  }
}
