package io.defradb.http.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketChunkedInput;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.stream.ChunkedStream;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Writes the frames of a WebSocket, long messages in parts at the client's pace, and closes it.
 * Runs on the event loop, except for {@link #sendIf}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
final class SocketWriter extends ChannelOutboundHandlerAdapter {
  private static final int PART_BYTES = 64 * 1024;
  private static final int REASON_BYTES_MAX = 123;
  private static final long CLOSE_SECONDS_MAX = 5;

  /** Above the operations of a connection, so that only a client that does not read reaches it. */
  private static final int UNSENT_REPLIES_MAX = 4 * SocketSession.OPERATIONS_MAX;

  /** A message that may become obsolete on its way to the event loop. */
  private static final class Conditional extends TextWebSocketFrame {
    final BooleanSupplier isWanted;

    Conditional(ByteBuf text, BooleanSupplier isWanted) {
      super(text);
      this.isWanted = isWanted;
    }
  }

  private final Channel channel;
  private int unsentReplies;
  private boolean isClosing;

  SocketWriter(Channel channel) {
    this.channel = channel;
  }

  Channel channel() {
    return channel;
  }

  boolean isClosing() {
    return isClosing;
  }

  /** Sends a message from a stream, which stops while the channel is not writable. */
  void sendIf(ByteBuf text, BooleanSupplier isWanted) {
    channel.write(new Conditional(text, isWanted));
  }

  ChannelFuture reply(ByteBuf text) {
    return reply(new TextWebSocketFrame(text));
  }

  /** Sends a frame that cannot wait until the channel is writable. */
  ChannelFuture reply(WebSocketFrame frame) {
    if (++unsentReplies > UNSENT_REPLIES_MAX) {
      close(CloseCode.TRY_AGAIN_LATER, "the client sends messages faster than it reads them");
    }
    return channel.writeAndFlush(frame).addListener(sent -> unsentReplies--);
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (isClosing || (message instanceof Conditional text && !text.isWanted.getAsBoolean())) {
      ReferenceCountUtil.release(message);
      promise.trySuccess();
    } else if (message instanceof TextWebSocketFrame text
        && text.content().readableBytes() > PART_BYTES) {
      // A single write would copy the whole message into native memory.
      var parts = new ChunkedStream(new ByteBufInputStream(text.content(), true), PART_BYTES);
      ctx.write(new TextWebSocketFrame(false, 0, Unpooled.EMPTY_BUFFER));
      ctx.write(new WebSocketChunkedInput(parts), promise);
    } else {
      ctx.write(message, promise);
    }
  }

  /** Sends the last frame. The connection ends when the client confirms it, or soon after. */
  void close(CloseCode code, String reason) {
    if (isClosing) {
      return;
    }
    CharBuffer rest = CharBuffer.wrap(reason);
    StandardCharsets.UTF_8.newEncoder().encode(rest, ByteBuffer.allocate(REASON_BYTES_MAX), true);
    var frame = new CloseWebSocketFrame(code.number, reason.substring(0, rest.position()));
    channel.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    isClosing = true;
    channel.eventLoop().schedule(() -> channel.close(), CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    if (!isClosing && channel.isActive()) {
      isClosing = true;
      ctx.writeAndFlush(new CloseWebSocketFrame(CloseCode.GOING_AWAY.number, "Going away"));
    }
    ctx.close(promise);
  }
}
