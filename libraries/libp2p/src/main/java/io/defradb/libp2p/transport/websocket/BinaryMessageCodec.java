package io.defradb.libp2p.transport.websocket;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/**
 * A Netty handler that carries the byte stream of a libp2p connection in binary WebSocket messages,
 * whose boundaries have no meaning. What is written before the WebSocket is open waits; that is at
 * most the start of a negotiation.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the pipe observes the channel's end
final class BinaryMessageCodec extends ChannelDuplexHandler {
  /**
   * Proxies close a WebSocket that is quiet for 60 or even 30 seconds. The server's ping serves
   * both sides.
   */
  private static final int SERVER_IDLE_SECONDS = 25;

  private static final int CLIENT_IDLE_SECONDS = 28;

  private @Nullable PendingWriteQueue waiting;

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    waiting = new PendingWriteQueue(context);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    // The codec below writes its own messages; an empty one marks the end of the pipe.
    if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
      context.write(message, promise);
    } else if (waiting == null) {
      context.write(new BinaryWebSocketFrame(bytes), promise);
    } else {
      waiting.add(new BinaryWebSocketFrame(bytes), promise);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent) {
      context.writeAndFlush(new PingWebSocketFrame());
      return;
    }
    boolean isOpen =
        event == WebSocketClientProtocolHandler.ClientHandshakeStateEvent.HANDSHAKE_COMPLETE
            || event instanceof WebSocketServerProtocolHandler.HandshakeComplete;
    if (isOpen && waiting != null) {
      int idleSeconds =
          event instanceof WebSocketServerProtocolHandler.HandshakeComplete
              ? SERVER_IDLE_SECONDS
              : CLIENT_IDLE_SECONDS;
      context
          .pipeline()
          .addFirst(
              new IdleStateHandler(0, 0, idleSeconds)); // first, so that it sees pings and pongs
      PendingWriteQueue early = waiting;
      waiting = null;
      early.removeAndWriteAll();
      context.flush();
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof BinaryWebSocketFrame || message instanceof ContinuationWebSocketFrame) {
      context.fireChannelRead(((WebSocketFrame) message).content());
      return;
    }
    ReferenceCountUtil.release(message);
    throw new DefraException(ErrorCode.PEER_FAULT, "expected a binary WebSocket message");
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (waiting != null) {
      waiting.removeAndFailAll(new ClosedChannelException());
    }
    context.fireChannelInactive();
  }
}
