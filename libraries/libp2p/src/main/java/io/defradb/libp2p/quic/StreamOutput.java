package io.defradb.libp2p.quic;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.muxer.BufferedBytes;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the data written to a QUIC stream and passes it to Netty as flow control allows.
 * Everything written by one task of the event loop is sent together. Data waits here until the
 * connection accepts it, which the peer's windows and the congestion of the network limit. Used on
 * the connection's event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write is handled by its listener
final class StreamOutput {
  private static final int CHUNK_BYTES_MAX = 64 * 1024;

  /** Bytes that may wait for the peer. Further writes fail. */
  private static final int QUEUED_BYTES_MAX = 4 << 20;

  /** Queued bytes, of which the first {@code sent} are passed on already. */
  private static final class Write {
    private final Bytes bytes;
    private final CompletableFuture<Void> taken;
    private int sent;

    Write(Bytes bytes, CompletableFuture<Void> taken) {
      this.bytes = bytes;
      this.taken = taken;
    }
  }

  private final QuicStreamChannel channel;
  private final EventLoop loop;
  private final BufferedBytes buffered;
  private final Runnable onFinish;
  private final Queue<Write> writes = new ArrayDeque<>();

  /** Writes of which the connection has not accepted the last bytes yet. */
  private List<Write> underWay = List.of();

  private int queuedBytes;
  private boolean isSending;
  private boolean isPumping;
  private boolean isPumpQueued;
  private boolean isClosed;
  private boolean isFinished;
  private @Nullable DefraException failure;

  /** Creates an output. {@code onFinish} is called when the last data was sent. */
  StreamOutput(
      QuicStreamChannel channel, EventLoop loop, BufferedBytes buffered, Runnable onFinish) {
    this.channel = channel;
    this.loop = loop;
    this.buffered = buffered;
    this.onFinish = onFinish;
  }

  /** Queues bytes; see {@link io.defradb.libp2p.muxer.MuxedStream#write}. */
  void write(Bytes bytes, CompletableFuture<Void> taken) {
    if (failure != null) {
      taken.completeExceptionally(failure);
    } else if (isClosed) {
      taken.completeExceptionally(
          new DefraException(ErrorCode.STREAM_RESET, "the stream is closed for writing"));
    } else if (queuedBytes > QUEUED_BYTES_MAX) {
      taken.completeExceptionally(
          new DefraException(
              ErrorCode.BUSY, "too many unsent bytes for the peer", "Bytes", queuedBytes));
    } else if (!buffered.addUnsent(bytes.length())) {
      buffered.removeUnsent(bytes.length());
      taken.completeExceptionally(
          new DefraException(ErrorCode.BUSY, "too many unsent bytes for all peers together"));
    } else {
      writes.add(new Write(bytes, taken));
      queuedBytes += bytes.length();
      queuePump();
    }
  }

  /** Sends the end of the stream after all written data. */
  void close() {
    if (!isClosed) {
      isClosed = true;
      queuePump();
    }
  }

  /** Returns whether everything was sent, or the peer wants no more. */
  boolean isFinished() {
    return isFinished;
  }

  boolean hasFailed() {
    return failure != null;
  }

  private void queuePump() {
    if (!isPumpQueued && !isPumping) {
      isPumpQueued = true;
      loop.execute(this::pump);
    }
  }

  private void pump() {
    isPumpQueued = false;
    isPumping = true;
    while (!writes.isEmpty() && !isSending && failure == null) {
      sendChunk();
    }
    isPumping = false;
    if (writes.isEmpty() && !isSending && isClosed && !isFinished && failure == null) {
      isFinished = true;
      // If no data are queued and the peer still reads, the codec accepts the end at once.
      if (!channel.shutdownOutput().isSuccess()) {
        failure = stopped();
      }
      onFinish.run();
    }
  }

  private void sendChunk() {
    ByteBuf chunk = channel.alloc().directBuffer(Math.min(queuedBytes, CHUNK_BYTES_MAX));
    List<Write> complete = new ArrayList<>();
    while (!writes.isEmpty() && chunk.readableBytes() < CHUNK_BYTES_MAX) {
      Write next = writes.element();
      int count =
          Math.min(CHUNK_BYTES_MAX - chunk.readableBytes(), next.bytes.length() - next.sent);
      chunk.writeBytes(next.bytes.unsafeArray(), next.sent, count);
      next.sent += count;
      if (next.sent == next.bytes.length()) {
        complete.add(writes.remove());
      }
    }
    int length = chunk.readableBytes();
    isSending = true;
    underWay = complete;
    channel.write(chunk).addListener(result -> sent(length, result.cause()));
  }

  private void sent(int length, @Nullable Throwable problem) {
    isSending = false;
    if (failure != null) {
      return;
    }
    if (problem != null) {
      fail(
          problem instanceof ClosedChannelException
              ? new DefraException(ErrorCode.PEER_CLOSED, "the connection is closed")
              : stopped());
      isFinished = true;
      onFinish.run();
      return;
    }
    queuedBytes -= length;
    buffered.removeUnsent(length);
    List<Write> complete = underWay;
    underWay = List.of();
    for (Write write : complete) {
      write.taken.complete(null); // may write again
    }
    queuePump();
  }

  private static DefraException stopped() {
    return new DefraException(ErrorCode.STREAM_RESET, "the peer stopped reading the stream");
  }

  /** Fails the waiting writes and all later ones. */
  void fail(DefraException cause) {
    if (failure != null) {
      return;
    }
    failure = cause;
    List<Write> waiting = new ArrayList<>(underWay);
    waiting.addAll(writes);
    underWay = List.of();
    writes.clear();
    buffered.removeUnsent(queuedBytes);
    queuedBytes = 0;
    for (Write write : waiting) {
      write.taken.completeExceptionally(cause);
    }
  }
}
