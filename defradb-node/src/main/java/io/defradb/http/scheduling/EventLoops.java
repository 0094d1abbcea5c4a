package io.defradb.http.scheduling;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The event loops of the HTTP server, which assigns each connection to the loop that has the
 * fewest. A loop with only one connection may run that connection's request itself, and so save two
 * switches between threads. It gets no further connection meanwhile: if the request blocks, only
 * its own client waits. The {@linkplain #acceptor acceptor} never runs a request, and takes the
 * connections that arrive while all other loops do. Safe for use by many threads.
 */
@SuppressWarnings("deprecation") // Netty 4.1, as in Spring Boot 3, lacks the replacement
public final class EventLoops extends NioEventLoopGroup {
  /**
   * A loop's load is {@link #CONNECTION} for each connection, plus this while it runs a request.
   */
  private static final int BUSY = 1;

  private static final int CONNECTION = 2;

  private record Loop(EventLoop executor, AtomicInteger load, AtomicBoolean hasThread) {}

  private final EventLoop acceptor;
  private final List<Loop> loops = new ArrayList<>();
  private final CountDownLatch closing = new CountDownLatch(1);

  /**
   * @param count loops besides the acceptor. The thread of each starts with its first connection
   */
  public EventLoops(int count, ThreadFactory threads) {
    super(count + 1, threads);
    for (EventExecutor executor : this) {
      loops.add(new Loop((EventLoop) executor, new AtomicInteger(), new AtomicBoolean()));
    }
    acceptor = loops.removeFirst().executor();
  }

  /** Returns the loop for the listening socket and for timers. */
  public EventLoop acceptor() {
    return acceptor;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // the listener cannot fail
  public ChannelFuture register(Channel connection) {
    while (true) {
      Loop emptiest = null;
      int least = Integer.MAX_VALUE;
      for (Loop loop : loops) {
        int load = loop.load().get();
        if ((load & BUSY) == 0 && load < least) {
          emptiest = loop;
          least = load;
        }
      }
      if (emptiest == null) {
        return acceptor.register(connection);
      }
      AtomicInteger load = emptiest.load();
      if (load.compareAndSet(least, least + CONNECTION)) {
        if (!emptiest.hasThread().getAndSet(true)) {
          // Netty wakes a loop every second while it has no timer.
          emptiest.executor().scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.DAYS);
        }
        ChannelFuture registered = emptiest.executor().register(connection);
        connection.closeFuture().addListener(_ -> load.addAndGet(-CONNECTION));
        return registered;
      }
    }
  }

  /**
   * Runs {@code request} at once if the calling thread is a loop with one connection.
   *
   * @return whether it ran
   */
  public boolean runIfAlone(Runnable request) {
    for (Loop loop : loops) {
      if (loop.executor().inEventLoop()
          && loop.load().compareAndSet(CONNECTION, CONNECTION + BUSY)) {
        try {
          request.run();
        } finally {
          loop.load().addAndGet(-BUSY);
        }
        return true;
      }
    }
    return false;
  }

  /**
   * Lets the loops wait for {@link #end} instead of their sockets, and returns at once. Java delays
   * the end of a process by 300 ms for threads that wait for sockets.
   */
  public void pause() {
    pause(acceptor);
    for (Loop loop : loops) {
      if (loop.hasThread().get()) {
        pause(loop.executor());
      }
    }
  }

  /**
   * Pauses a loop in its next round. Until then, closed connections release what their responses
   * have held, and a selection releases the port of the closed listener.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // waiting cannot fail
  private void pause(EventLoop loop) {
    loop.execute(() -> loop.schedule(this::awaitClosing, 0, TimeUnit.SECONDS));
  }

  private void awaitClosing() {
    try {
      closing.await();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the threads, and waits for that at most the given time. */
  public void end(long seconds) {
    closing.countDown();
    shutdownGracefully(0, seconds, TimeUnit.SECONDS)
        .awaitUninterruptibly(seconds, TimeUnit.SECONDS);
  }
}
