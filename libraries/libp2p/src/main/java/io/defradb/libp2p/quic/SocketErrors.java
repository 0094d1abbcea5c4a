package io.defradb.libp2p.quic;

import io.defradb.logging.Loggers;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * A Netty handler that logs the errors of a QUIC transport's UDP socket, such as "port
 * unreachable", and passes them to a listener. They do not end its connections, which have timeouts
 * of their own.
 */
final class SocketErrors extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = Loggers.get("net");

  private final Consumer<Throwable> listener;

  SocketErrors(Consumer<Throwable> listener) {
    this.listener = listener;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("Error of a UDP socket", cause);
    listener.accept(cause);
  }
}
