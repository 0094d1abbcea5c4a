package io.defradb.http.connection;

import io.defradb.http.dispatch.HttpStats;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Limits the open HTTP connections. At the limit, a new connection displaces an idle one, so that
 * idle clients cannot lock out others; if none is idle, it is closed. The handler runs on the
 * accepting thread, so a burst of rejected connections holds no file descriptors.
 */
@SuppressWarnings("FutureReturnValueIgnored") // listeners cannot fail
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
  /** The number of displaced connections that their event loops may not have closed yet. */
  private static final int CLOSING_MAX = 16;

  private final int max;
  private final HttpStats stats;
  private final Map<Channel, ConnectionTimeoutHandler> displaceable = new ConcurrentHashMap<>();

  ConnectionLimit(int max, HttpStats stats) {
    this.max = max;
    this.stats = stats;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object accepted) {
    Channel channel = (Channel) accepted;
    int open = stats.connections();
    if (open >= max && (open >= max + CLOSING_MAX || !displaceOne())) {
      stats.countOverload();
      channel.unsafe().closeForcibly();
      return;
    }
    stats.addConnections(1);
    ctx.fireChannelRead(channel);
  }

  /** Watches an accepted connection until it is closed. Call it on its event loop. */
  void watch(Channel channel, ConnectionTimeoutHandler clock) {
    displaceable.put(channel, clock);
    channel
        .closeFuture()
        .addListener(closed -> {
          displaceable.remove(channel);
          stats.addConnections(-1);
        });
  }

  private boolean displaceOne() {
    Channel channel = longestIdle();
    ConnectionTimeoutHandler clock = channel == null ? null : displaceable.remove(channel);
    if (channel == null || clock == null) {
      return false;
    }
    channel
        .eventLoop()
        .execute(() -> {
          if (!clock.closeIfIdle(channel) && channel.isOpen()) {
            displaceable.put(channel, clock);
          }
        });
    return true;
  }

  private @Nullable Channel longestIdle() {
    long now = System.nanoTime();
    Channel found = null;
    long longest = ConnectionTimeoutHandler.NOT_IDLE;
    for (Map.Entry<Channel, ConnectionTimeoutHandler> entry : displaceable.entrySet()) {
      long idle = entry.getValue().idleNanos(now);
      if (idle > longest) {
        longest = idle;
        found = entry.getKey();
      }
    }
    return found;
  }
}
