package io.defradb.http.connection;

import io.defradb.http.dispatch.RunningQuery;
import io.defradb.logging.TaskFailures;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether an HTTP client that half-closed its TCP connection still waits for its response,
 * so that the query of a disconnected client can be cancelled. Only a write can show this: the
 * system of a disconnected client responds with a reset, the next write fails, and the channel
 * closes. So an interim response is written in two parts, repeatedly and at growing intervals. Runs
 * on the event loop.
 */
final class ClientPresenceCheck {
  private static final long FIRST_MILLIS = 500;

  private final ChannelHandlerContext ctx;
  private final ResponseWriter writer;
  private final RunningQuery query;
  private final TaskFailures failures;
  private long pauseMillis = FIRST_MILLIS;
  private boolean isHalfWritten;
  private @Nullable ScheduledFuture<?> next;

  ClientPresenceCheck(
      ChannelHandlerContext ctx, ResponseWriter writer, RunningQuery query, TaskFailures failures) {
    this.failures = failures;
    this.ctx = ctx;
    this.writer = writer;
    this.query = query;
  }

  /** Starts the check when the client has closed its side. */
  void begin() {
    next = ctx.executor().schedule(this::check, pauseMillis, TimeUnit.MILLISECONDS);
  }

  private void check() {
    failures.run("Checking for a disconnected client", this::writePart);
    if (ctx.channel().isActive()) {
      next = ctx.executor().schedule(this::check, pauseMillis, TimeUnit.MILLISECONDS);
    }
  }

  private void writePart() {
    if (isHalfWritten) {
      complete();
      pauseMillis *= 2;
    } else if (query.isRunning()) {
      isHalfWritten = true;
      writer.beginInterim(ctx);
    }
  }

  private void complete() {
    isHalfWritten = false;
    writer.endInterim(ctx);
  }

  /** Ends the check before the response is written, or when the connection has ended. */
  void end() {
    if (next != null) {
      next.cancel(false);
    }
    if (isHalfWritten) {
      complete();
    }
  }
}
