package io.defradb.libp2p.quic;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.muxer.BufferedBytes;
import io.defradb.libp2p.muxer.MuxedStream;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a Netty QUIC stream channel to a libp2p multiplexed stream, with backpressure on reads.
 * Once a piece of data waits for the reader, no more is taken from the connection; the rest waits
 * within the receive window. Used on the connection's event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing a channel is irrelevant
final class QuicStream extends ChannelInboundHandlerAdapter implements MuxedStream {
  private static final int NO_ERROR = 0;

  private final QuicMuxer muxer;
  private final EventLoop loop;
  private final BufferedBytes buffered;
  private final boolean isOutbound;
  private @Nullable QuicStreamChannel channel;
  private @Nullable StreamOutput output;

  /** Data that has arrived since the reader paused. */
  private final Queue<Bytes> received = new ArrayDeque<>();

  /** True if the reader has consumed everything that the connection had received for it. */
  private boolean isDrained = true;

  private long beginOfWait;

  private int receivedBytes;
  private int heldBytes;
  private @Nullable Reader reader;
  private boolean isPaused;
  private boolean isDelivering;
  private boolean hasRemoteEnded;
  private boolean isReaderDone;
  private @Nullable DefraException failure;

  QuicStream(QuicMuxer muxer, EventLoop loop, BufferedBytes buffered, boolean isOutbound) {
    this.muxer = muxer;
    this.loop = loop;
    this.buffered = buffered;
    this.isOutbound = isOutbound;
    this.beginOfWait = muxer.rest();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    var opened = (QuicStreamChannel) context.channel();
    opened.config().setAutoRead(false); // until there is a reader
    channel = opened;
    output = new StreamOutput(opened, loop, buffered, this::removeWhenDone);
  }

  // Sending.

  @Override
  public void write(Bytes bytes, CompletableFuture<Void> taken) {
    output().write(bytes, taken);
  }

  @Override
  public void closeWrite() {
    output().close();
  }

  private StreamOutput output() {
    StreamOutput open = output;
    if (open == null) {
      throw new IllegalStateException("the stream has no channel");
    }
    return open;
  }

  // Receiving.

  @Override
  public void read(Reader next) {
    reader = next;
    if (failure != null) {
      isReaderDone = true;
      next.failed(failure);
    } else {
      deliver();
    }
  }

  @Override
  public void pause() {
    isPaused = true;
  }

  @Override
  public void resume() {
    isPaused = false;
    deliver();
  }

  @Override
  public void hold(int bytes) {
    if (failure != null || isReaderDone) {
      return;
    }
    boolean isMore = bytes > heldBytes;
    buffered.removeUnread(heldBytes);
    heldBytes = bytes;
    if (!buffered.addUnread(bytes) && isMore) {
      throw new DefraException(ErrorCode.BUSY, "too many bytes of incomplete messages");
    }
  }

  /** Does nothing: the window is large from the start, and grows while the reader keeps up. */
  @Override
  public void widen(int bytes) {}

  /** Returns whether data may wait in the connection, because the stream is not being read. */
  boolean isWaiting() {
    return !hasRemoteEnded && (reader == null || !received.isEmpty());
  }

  /** Returns the {@link UnreadEstimate#rest} before the data arrived that may be waiting. */
  long beginOfWait() {
    return beginOfWait;
  }

  private void setReading(boolean isReading) {
    if (channel != null) {
      channel.config().setAutoRead(isReading);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var content = (ByteBuf) message;
    byte[] piece = new byte[content.readableBytes()];
    content.readBytes(piece).release();
    muxer.countPassedOn(piece.length);
    if (isDrained) {
      isDrained = false;
      beginOfWait = muxer.rest();
    }
    if (failure != null || isReaderDone) {
      return;
    }
    received.add(Bytes.wrap(piece));
    receivedBytes += piece.length;
    if (buffered.addUnread(piece.length)) {
      deliver();
      if (!received.isEmpty()) {
        setReading(false);
      }
    } else {
      fail(new DefraException(ErrorCode.BUSY, "too many unread bytes on the connection"));
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    isDrained = received.isEmpty();
  }

  private void deliver() {
    if (reader == null || isDelivering) {
      return;
    }
    isDelivering = true;
    try {
      while (!isPaused && failure == null && !received.isEmpty()) {
        Bytes piece = received.remove();
        receivedBytes -= piece.length();
        buffered.removeUnread(piece.length());
        reader.data(piece);
      }
    } finally {
      isDelivering = false;
    }
    if (isPaused || isReaderDone || failure != null) {
      return;
    }
    if (hasRemoteEnded) {
      isReaderDone = true;
      releaseHeld();
      reader.end();
    } else {
      setReading(true);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownReadComplete) {
      hasRemoteEnded = true;
      deliver();
      removeWhenDone();
    }
  }

  private void releaseHeld() {
    buffered.removeUnread(heldBytes);
    heldBytes = 0;
  }

  // Closing.

  @Override
  public void reset() {
    isReaderDone = true;
    if (hasRemoteEnded && output().isFinished()) {
      dropReceived();
    } else {
      fail(new DefraException(ErrorCode.STREAM_RESET, "the stream was reset"));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(
        cause instanceof QuicStreamResetException
            ? new DefraException(ErrorCode.STREAM_RESET, "the peer reset the stream")
            : new DefraException(
                ErrorCode.STREAM_RESET,
                "the stream failed",
                "Reason",
                String.valueOf(cause.getMessage())));
  }

  void connectionEnded(DefraException cause) {
    fail(new DefraException(ErrorCode.PEER_CLOSED, "the connection is closed", cause));
  }

  /** Resets the stream in both directions and reports the cause. */
  private void fail(DefraException cause) {
    if (failure != null) {
      return;
    }
    failure = cause;
    muxer.remove(this, !isOutbound);
    dropReceived();
    output().fail(cause); // first, because closing the channel fails its writes with another cause
    if (channel != null) {
      channel.shutdown(NO_ERROR);
      channel.close();
      muxer.countReset();
    }
    if (reader != null && !isReaderDone) {
      isReaderDone = true;
      reader.failed(cause);
    }
  }

  private void dropReceived() {
    received.clear();
    buffered.removeUnread(receivedBytes);
    receivedBytes = 0;
    releaseHeld();
  }

  private void removeWhenDone() {
    if (hasRemoteEnded && output().isFinished()) {
      muxer.remove(this, !isOutbound);
      if (channel != null && output().hasFailed()) { // otherwise it closes by itself
        channel.close();
      }
    }
  }
}
