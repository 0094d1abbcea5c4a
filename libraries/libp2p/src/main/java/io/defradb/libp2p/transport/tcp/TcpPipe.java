package io.defradb.libp2p.transport.tcp;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.PipeInput;
import io.defradb.libp2p.transport.PipeReader;
import io.defradb.libp2p.transport.TransferMeter;
import io.defradb.logging.Loggers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Adapts a Netty TCP channel, plain or with WebSocket handlers, to the raw byte stream of a libp2p
 * connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class TcpPipe extends ChannelInboundHandlerAdapter implements Pipe {
  private static final Logger LOG = Loggers.get("net");

  /**
   * Limits how long the last bytes are sent: a peer that does not read them would hold the socket
   * indefinitely.
   */
  private static final Duration FAREWELL_MAX = Duration.ofSeconds(10);

  private final Channel channel;
  private final EventLoop loop;
  private final TransferMeter meter;
  private final PipeInput input = new PipeInput();
  private final Multiaddr local;
  private final Multiaddr remote;
  private boolean isClosed;

  /** Creates a pipe over a connected channel. */
  TcpPipe(Channel channel, SocketLayer layer, TcpLoops loops) {
    this(channel, address((InetSocketAddress) channel.remoteAddress()), layer, loops);
  }

  /** Creates a pipe over a channel that a proxy connects with the TCP address {@code peer}. */
  TcpPipe(Channel channel, Multiaddr peer, SocketLayer layer, TcpLoops loops) {
    this.channel = channel;
    this.loop = loops.of(channel.eventLoop());
    this.meter = new TransferMeter(loop);
    this.local = layer.address(address((InetSocketAddress) channel.localAddress()));
    this.remote = layer.address(peer);
  }

  static Multiaddr address(InetSocketAddress address) {
    return Multiaddr.tcp(address.getAddress().getAddress(), address.getPort());
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public TransferMeter meter() {
    return meter;
  }

  @Override
  public Multiaddr localAddress() {
    return local;
  }

  @Override
  public Multiaddr remoteAddress() {
    return remote;
  }

  @Override
  public boolean isProxied() {
    return channel.hasAttr(SocketLayer.PROXIED);
  }

  @Override
  public void read(PipeReader reader) {
    input.read(reader);
  }

  @Override
  public void write(byte[] array, int from, int length) {
    if (!isClosed) {
      ByteBuf copy = channel.alloc().ioBuffer(length);
      copy.writeBytes(array, from, length);
      channel.write(copy);
      meter.count(length, 0);
    }
  }

  @Override
  public void flush() {
    channel.flush();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      input.close();
      EventLoop.Timer late = loop.schedule(FAREWELL_MAX, channel::close);
      channel.closeFuture().addListener(closed -> late.cancel());
      channel.writeAndFlush(channel.alloc().buffer(0, 0)).addListener(ChannelFutureListener.CLOSE);
    }
  }

  /** Resets the connection. The system would otherwise repeat the last packet for minutes. */
  @Override
  public void abort() {
    isClosed = true;
    input.close();
    try {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
    } catch (ChannelException closed) {
      LOG.debug("The connection was reset already", closed);
    }
    channel.close();
  }

  private void end(DefraException cause) {
    if (!isClosed) {
      isClosed = true;
      input.end(cause);
    }
    channel.close();
  }

  // Events from Netty.

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var bytes = (ByteBuf) message;
    try {
      if (!isClosed) {
        meter.received(bytes.readableBytes());
        input.offer(inArray(bytes));
      }
    } catch (DefraException fault) {
      end(fault);
    } catch (RuntimeException fault) {
      LOG.atError()
          .addKeyValue("Address", remote)
          .setCause(fault)
          .log("Reading from a connection failed");
      end(new DefraException(ErrorCode.INTERNAL, "the connection failed", fault));
    } finally {
      bytes.release();
    }
  }

  private static ByteBuffer inArray(ByteBuf bytes) {
    if (bytes.hasArray()) {
      return ByteBuffer.wrap(
          bytes.array(), bytes.arrayOffset() + bytes.readerIndex(), bytes.readableBytes());
    }
    byte[] copy = new byte[bytes.readableBytes()];
    bytes.readBytes(copy);
    return ByteBuffer.wrap(copy);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable() && !isClosed) {
      input.writable();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end(new DefraException(ErrorCode.PEER_CLOSED, "the connection was closed by the peer"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    end(
        new DefraException(
            ErrorCode.PEER_CLOSED,
            "the connection failed",
            "Reason",
            String.valueOf(cause.getMessage())));
  }
}
