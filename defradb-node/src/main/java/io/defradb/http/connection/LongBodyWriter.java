package io.defradb.http.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import java.util.concurrent.TimeUnit;

/**
 * Writes a large HTTP response body to a Netty channel in slices, with backpressure: each is
 * written when the client has received most of the previous ones. The channel copies what it is
 * given: written at once, the body would be in memory twice. Runs on the event loop, and lets it
 * serve other connections after every few parts.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
final class LongBodyWriter implements ChannelFutureListener {
  static final int PART_BYTES = 128 * 1024;
  private static final int UNDER_WAY_MAX = 4;

  private final ChannelHandlerContext ctx;
  private final ByteBuf body;
  private final Runnable afterwards;
  private int underWay;
  private boolean isScheduled;
  private boolean isDone;

  /**
   * @param afterwards runs once, when all is written or the connection has ended
   */
  LongBodyWriter(ChannelHandlerContext ctx, ByteBuf body, Runnable afterwards) {
    this.ctx = ctx;
    this.body = body;
    this.afterwards = afterwards;
  }

  void write() {
    isScheduled = false;
    if (isDone) {
      return;
    }
    for (int free = UNDER_WAY_MAX - underWay;
        free > 0 && body.readableBytes() > PART_BYTES;
        free--) {
      underWay++;
      ctx.writeAndFlush(new DefaultHttpContent(body.readRetainedSlice(PART_BYTES)))
          .addListener(this);
    }
    if (body.readableBytes() <= PART_BYTES) {
      isDone = true;
      ctx.writeAndFlush(new DefaultLastHttpContent(body));
      afterwards.run();
    }
  }

  @Override
  public void operationComplete(ChannelFuture part) {
    underWay--;
    if (!part.isSuccess()) {
      body.skipBytes(body.readableBytes()); // the client reads no more
    }
    if (!isDone && !isScheduled) {
      isScheduled = true;
      // Unlike a task that is executed, a scheduled one runs after the loop has polled its sockets.
      ctx.executor().schedule(this::write, 0, TimeUnit.NANOSECONDS);
    }
  }
}
