package io.defradb.libp2p.transport.websocket;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.tcp.SocketLayer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Sets up the Netty pipeline of an outbound libp2p WebSocket connection: optional TLS, the HTTP
 * upgrade and WebSocket framing.
 *
 * @param tls verifies the server's certificate; empty = without TLS
 */
record ClientLayer(WebSocketAddress target, Optional<SSLContext> tls) implements SocketLayer {
  @Override
  public void addTo(ChannelPipeline handlers) {
    tls.ifPresent(context -> handlers.addLast(new SslHandler(engine(context))));
    handlers.addLast(
        new HttpClientCodec(),
        new HttpObjectAggregator(ServerLayer.HTTP_BODY_BYTES_MAX),
        new WebSocketClientProtocolHandler(
            WebSocketClientProtocolConfig.newBuilder()
                .webSocketUri(target.uri())
                // Firewalls block requests without an agent.
                .customHeaders(new DefaultHttpHeaders().set(HttpHeaderNames.USER_AGENT, "defradb"))
                .maxFramePayloadLength(ServerLayer.FRAME_BYTES_MAX)
                .build()),
        new BinaryMessageCodec());
  }

  private SSLEngine engine(SSLContext context) {
    SSLEngine engine = context.createSSLEngine(target.host(), target.port());
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    AddressProtocol kind = target.tcp().parts().getFirst().protocol();
    boolean isIp = kind == AddressProtocol.IP4 || kind == AddressProtocol.IP6;
    if (!isIp || target.suffix().size() > 2) { // an IP address is no server name (RFC 6066)
      parameters.setServerNames(List.of(new SNIHostName(target.host())));
    }
    engine.setSSLParameters(parameters);
    return engine;
  }

  @Override
  public Multiaddr address(Multiaddr tcp) {
    return target.at(tcp);
  }
}
