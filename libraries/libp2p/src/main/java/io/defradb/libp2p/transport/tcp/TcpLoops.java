package io.defradb.libp2p.transport.tcp;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Owns the Netty event loop group whose threads run the socket I/O of a libp2p host. Each thread
 * starts on first use.
 */
public final class TcpLoops implements AutoCloseable {
  private static final long END_SECONDS = 5;

  private final EventLoopGroup group;
  private final TaskFailures failures = new TaskFailures(Loggers.get("net"));
  private final ChannelGroup sockets =
      new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);

  @SuppressWarnings("deprecation") // Netty 4.1, as in Spring Boot 3, lacks the replacement
  public TcpLoops(int threads, ThreadFactory factory) {
    this.group = new NioEventLoopGroup(threads, factory);
  }

  /** Returns Netty's event loops, for transports that share them. */
  public EventLoopGroup executors() {
    return group;
  }

  /** Returns {@link #executors} with the type that only Netty 4.2 has. */
  public IoEventLoopGroup group() {
    return (IoEventLoopGroup) group;
  }

  /** Adapts one of the {@link #executors}, for transports that share them. */
  public EventLoop of(EventExecutor loop) {
    return new TcpLoop(loop, failures);
  }

  /** Returns the next of the loops, in turn. */
  public EventLoop next() {
    return of(group.next());
  }

  /**
   * Has {@link #close} close a socket. A loop of Netty 4.2 that is busy at its shutdown does not.
   */
  void own(Channel socket) {
    sockets.add(socket);
  }

  /**
   * Runs the queued tasks, then closes the sockets and stops the threads. Waits a few seconds for
   * that.
   */
  @Override
  public void close() {
    var _ = sockets.close();
    var terminated = group.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS);
    try {
      // The future would be completed by yet another thread, which must start first.
      group.awaitTermination(2 * END_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      terminated.awaitUninterruptibly(2 * END_SECONDS, TimeUnit.SECONDS);
      Thread.currentThread().interrupt();
    }
  }
}
