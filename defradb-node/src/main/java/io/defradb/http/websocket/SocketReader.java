package io.defradb.http.websocket;

import io.defradb.heap.HeapShare;
import io.defradb.http.dispatch.ServerContext;
import io.defradb.http.request.BodyBuffer;
import io.defradb.http.request.ReceivedRequest;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the messages of a WebSocket within the server's memory budget, and detects by pings
 * that a client is gone. Runs on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
final class SocketReader extends SimpleChannelInboundHandler<WebSocketFrame> {
  /** The pings that a client may leave unanswered; together they take the time of a stall. */
  private static final int SILENT_PINGS_MAX = 4;

  private final ServerContext server;
  private final int bytesMax;
  private final SocketWriter socket;
  private final SocketSession session;
  private final Runnable afterFrame;
  private final List<Future<?>> timers = new ArrayList<>();
  private @Nullable BodyBuffer message;
  private int silentPings;

  SocketReader(
      ServerContext server,
      int bytesMax,
      SocketWriter socket,
      SocketSession session,
      Runnable afterFrame) {
    this.server = server;
    this.bytesMax = bytesMax;
    this.socket = socket;
    this.session = session;
    this.afterFrame = afterFrame;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    long initMillis = server.settings().headMax().toMillis();
    long pingMillis = server.settings().stallMax().toMillis() / SILENT_PINGS_MAX;
    timers.add(ctx.executor().schedule(session::requireInit, initMillis, TimeUnit.MILLISECONDS));
    timers.add(
        ctx.executor()
            .scheduleWithFixedDelay(
                server.stats().taskFailures().guard("Pinging a WebSocket", () -> ping(ctx)),
                pingMillis,
                pingMillis,
                TimeUnit.MILLISECONDS));
  }

  private void ping(ChannelHandlerContext ctx) {
    if (!ctx.channel().isWritable()) {
      return; // the timeout for writing applies
    }
    if (silentPings++ < SILENT_PINGS_MAX) {
      socket.reply(new PingWebSocketFrame());
    } else {
      ctx.close();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, WebSocketFrame frame) {
    afterFrame.run();
    silentPings = 0;
    switch (frame) {
      case CloseWebSocketFrame _ -> {
        socket.close(CloseCode.NORMAL, "");
        ctx.close();
      }
      case PingWebSocketFrame _ -> socket.reply(new PongWebSocketFrame(frame.content().copy()));
      case PongWebSocketFrame _ -> {}
      default -> {
        if (!socket.isClosing()) {
          collect(frame);
        }
      }
    }
  }

  private void collect(WebSocketFrame frame) {
    BodyBuffer text =
        message != null ? message : new BodyBuffer(0, bytesMax, new HeapShare(server.memory()));
    message = text;
    text.add(frame.content());
    if (text.fault() == ReceivedRequest.Fault.TOO_LARGE) {
      closeTooLarge();
    } else if (text.fault() != ReceivedRequest.Fault.NONE) {
      server.stats().countOverload();
      socket.close(CloseCode.TRY_AGAIN_LATER, "the node is busy, try again");
    } else if (frame.isFinalFragment()) {
      message = null;
      session.receive(text);
    }
  }

  private void closeTooLarge() {
    socket.close(CloseCode.TOO_LARGE, "a message may have at most " + bytesMax + " bytes");
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      silentPings = 0; // the client reads, and the pings may wait behind its data
      session.resume();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      ctx.close();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    timers.forEach(timer -> timer.cancel(false));
    if (message != null) {
      message.memory().release();
    }
    session.stop();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof CorruptedWebSocketFrameException corrupt)) {
      ctx.close(); // such as a reset
    } else if (corrupt.closeStatus().code() == CloseCode.TOO_LARGE.number) {
      closeTooLarge();
    } else {
      socket.close(CloseCode.PROTOCOL_ERROR, corrupt.closeStatus().reasonText());
    }
  }
}
