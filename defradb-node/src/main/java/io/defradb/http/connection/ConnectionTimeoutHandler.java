package io.defradb.http.connection;

import io.defradb.http.HttpSettings;
import io.defradb.logging.TaskFailures;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A Netty handler that enforces the read, write and idle timeouts of an HTTP connection. It also
 * closes a connection whose headers exceed the memory budget. It precedes the HTTP codec, so that
 * it sees the first byte. Runs on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
final class ConnectionTimeoutHandler extends ChannelInboundHandlerAdapter {
  /** The result of {@link #idleNanos} for a connection with a request. */
  static final long NOT_IDLE = Long.MIN_VALUE;

  private static final long CHECK_SECONDS = 1;

  /** A client that has sent a request is more likely to send another one than a silent client. */
  private static final long SERVED_BONUS_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The minimum rate of a request body, in addition to the allowed pause. */
  private static final long BODY_BYTES_PER_SECOND_MIN = 1024;

  /**
   * The part of a request that the client is sending, perhaps while an earlier request is
   * processed.
   */
  private enum Incoming {
    NOTHING,
    HEAD,
    BODY,
    /** Data after a rejected request; it is discarded. */
    WASTE
  }

  private final HttpSettings settings;
  private final HeaderMemoryBudget heads;
  private final TaskFailures failures;
  private Incoming incoming = Incoming.NOTHING;
  private boolean isResponding;
  private long sinceNanos = System.nanoTime();
  private long bodyBytes;
  private long outputNanos = System.nanoTime();
  private long outputMark;
  private @Nullable ScheduledFuture<?> check;
  private volatile long idleSinceNanos = System.nanoTime();

  ConnectionTimeoutHandler(HttpSettings settings, HeaderMemoryBudget heads, TaskFailures failures) {
    this.failures = failures;
    this.settings = settings;
    this.heads = heads;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (incoming == Incoming.NOTHING) {
      enter(Incoming.HEAD);
    }
    if (incoming == Incoming.HEAD && !heads.take(((ByteBuf) message).readableBytes())) {
      ReferenceCountUtil.release(message);
      ctx.close();
      return;
    }
    ctx.fireChannelRead(message);
  }

  void start(ChannelHandlerContext ctx) {
    check =
        ctx.executor()
            .scheduleWithFixedDelay(
                failures.guard("Checking HTTP timeouts", () -> check(ctx)),
                CHECK_SECONDS,
                CHECK_SECONDS,
                TimeUnit.SECONDS);
  }

  void stop() {
    if (check != null) {
      check.cancel(false);
    }
    heads.release();
  }

  void headRead() {
    heads.end();
    idleSinceNanos = NOT_IDLE;
    enter(Incoming.BODY);
    bodyBytes = 0;
  }

  void bodyRead(int bytes) {
    bodyBytes = bytes;
  }

  void requestRead() {
    enter(Incoming.NOTHING);
  }

  /** Ends a frame of a WebSocket, whose bytes count like headers while they arrive. */
  void messageRead() {
    heads.end();
    enter(Incoming.NOTHING);
  }

  void dropping() {
    enter(Incoming.WASTE);
  }

  void responseStarted() {
    isResponding = true;
    idleSinceNanos = NOT_IDLE;
  }

  void responseEnded() {
    isResponding = false;
    sinceNanos = System.nanoTime();
    idleSinceNanos = incoming == Incoming.BODY ? NOT_IDLE : sinceNanos + SERVED_BONUS_NANOS;
  }

  /**
   * Returns for how long the connection has had no request, less a bonus if it had one before. Any
   * thread may call it.
   */
  long idleNanos(long nowNanos) {
    long since = idleSinceNanos;
    return since == NOT_IDLE ? NOT_IDLE : nowNanos - since;
  }

  /**
   * Closes the connection unless it has a request or an unsent response. Returns whether it did.
   */
  boolean closeIfIdle(Channel channel) {
    boolean isIdle = idleSinceNanos != NOT_IDLE && pendingBytes(channel) == 0;
    if (isIdle) {
      channel.close();
    }
    return isIdle;
  }

  private void enter(Incoming next) {
    incoming = next;
    sinceNanos = System.nanoTime();
  }

  private void check(ChannelHandlerContext ctx) {
    long now = System.nanoTime();
    if (isResponding || pendingBytes(ctx.channel()) > 0) {
      sinceNanos = now; // not the client's delay
    }
    long elapsed = now - sinceNanos;
    boolean isTooSlow =
        switch (incoming) {
          case NOTHING, WASTE -> elapsed > settings.idleMax().toNanos();
          case HEAD -> elapsed > settings.headMax().toNanos();
          case BODY ->
              elapsed
                  > settings.stallMax().toNanos()
                      + TimeUnit.SECONDS.toNanos(bodyBytes / BODY_BYTES_PER_SECOND_MIN);
        };
    if (isTooSlow || isResponseStuck(ctx, now)) {
      ctx.close();
    }
  }

  private static long pendingBytes(Channel channel) {
    ChannelOutboundBuffer out = channel.unsafe().outboundBuffer();
    return out == null ? 0 : out.totalPendingWriteBytes();
  }

  private boolean isResponseStuck(ChannelHandlerContext ctx, long now) {
    ChannelOutboundBuffer out = ctx.channel().unsafe().outboundBuffer();
    long pending = pendingBytes(ctx.channel());
    if (out == null || pending == 0) {
      outputNanos = now;
      return false;
    }
    long mark = 31 * (31 * pending + out.currentProgress()) + out.size();
    if (mark != outputMark) {
      outputMark = mark;
      outputNanos = now;
      return false;
    }
    return now - outputNanos > settings.stallMax().toNanos();
  }
}
