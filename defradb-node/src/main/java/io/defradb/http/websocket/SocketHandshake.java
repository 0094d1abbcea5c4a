package io.defradb.http.websocket;

import io.defradb.http.dispatch.Client;
import io.defradb.http.dispatch.ServerContext;
import io.defradb.http.request.ReceivedRequest;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.websocketx.Utf8FrameValidator;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.stream.ChunkedWriteHandler;
import org.jspecify.annotations.Nullable;

/** Turns an HTTP connection into a WebSocket. Runs on the event loop. */
public final class SocketHandshake {
  static final String PATH = "/api/v0/graphql";
  private static final String PROTOCOL = "graphql-transport-ws";
  private static final int MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

  private SocketHandshake() {}

  /** Returns whether the route of a request offers a WebSocket. */
  public static boolean isOffered(ReceivedRequest request) {
    return request.method().equals("GET") && request.path().equals(PATH);
  }

  /** Returns why a handshake is rejected, or {@code null} if it is valid. */
  public static @Nullable String fault(ReceivedRequest request) {
    HttpHeaders headers = request.head().headers();
    if (request.isOld()
        || !headers.containsValue("Connection", "Upgrade", true)
        || !headers.contains("Sec-WebSocket-Key")
        || !"13".equals(headers.get("Sec-WebSocket-Version"))) {
      return "the request is not a handshake of WebSocket version 13";
    }
    return headers.containsValue("Sec-WebSocket-Protocol", PROTOCOL, false)
        ? null
        : "the WebSocket must request the subprotocol " + PROTOCOL;
  }

  /**
   * Responds to a valid handshake, and replaces the handler of {@code ctx}.
   *
   * @param afterFrame runs when a frame has arrived completely
   */
  public static void accept(
      ChannelHandlerContext ctx,
      ReceivedRequest request,
      ServerContext server,
      Client client,
      Runnable afterFrame) {
    int bytesMax = Math.min(MESSAGE_BYTES_MAX, server.settings().bodyBytesMax());
    WebSocketDecoderConfig frames =
        WebSocketDecoderConfig.newBuilder()
            .maxFramePayloadLength(bytesMax)
            .closeOnProtocolViolation(false)
            .build();
    HttpRequest head = request.head();
    head.headers().set("Sec-WebSocket-Protocol", PROTOCOL); // Netty reads only the first header
    var whole =
        new DefaultFullHttpRequest(
            head.protocolVersion(),
            head.method(),
            head.uri(),
            Unpooled.EMPTY_BUFFER,
            head.headers(),
            EmptyHttpHeaders.INSTANCE);
    new WebSocketServerHandshaker13(PATH, PROTOCOL, frames)
        .handshake(ctx.channel(), whole)
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    var socket = new SocketWriter(ctx.channel());
    var session = new SocketSession(server, client, head.headers(), socket);
    ctx.pipeline()
        .remove(ctx.handler())
        .addLast(
            new Utf8FrameValidator(false),
            new ChunkedWriteHandler(),
            socket,
            new SocketReader(server, bytesMax, socket, session, afterFrame));
  }
}
