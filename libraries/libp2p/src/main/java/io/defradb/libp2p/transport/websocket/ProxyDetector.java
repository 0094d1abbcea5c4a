package io.defradb.libp2p.transport.websocket;

import io.defradb.libp2p.transport.tcp.SocketLayer;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.util.regex.Pattern;

/**
 * Marks an inbound WebSocket that acts for another machine. A reverse proxy, or the browser that
 * runs a page of another site, connects from loopback just like a local peer.
 */
final class ProxyDetector extends ChannelInboundHandlerAdapter {
  private static final Pattern FORWARDING =
      Pattern.compile("(?i)forwarded|via|x-forwarded-.*|x-real-ip");

  /** Matches a host or an origin on this machine. */
  private static final Pattern LOOPBACK =
      Pattern.compile(
          "(?i)(https?://)?([a-z0-9.-]+\\.localhost|localhost|127(\\.\\d{1,3}){3}|\\[(::|(0:){7})1])(:\\d+)?");

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request && !isLocal(request.headers())) {
      context.channel().attr(SocketLayer.PROXIED).set(true);
    }
    context.fireChannelRead(message);
  }

  static boolean isLocal(HttpHeaders headers) {
    String origin = headers.get("Origin", "");
    return headers.names().stream().noneMatch(FORWARDING.asMatchPredicate())
        && LOOPBACK.matcher(headers.get("Host", "")).matches()
        && (origin.isEmpty() || LOOPBACK.matcher(origin).matches());
  }
}
