package io.defradb.replication.protocol.subdag;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.subdag.PartServer.PartRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Requests a part of a block on one libp2p stream, and appends the response to a buffer. Bytes that
 * arrive before a failure stay in the buffer. Used on the connection's event loop only.
 */
final class PartReader implements StreamReader {
  private static final Duration IDLE_MAX = Duration.ofSeconds(10);

  private final Stream stream;
  private final ByteBuffer header = ByteBuffer.allocate(Integer.BYTES);
  private final IntFunction<ByteBuffer> buffers;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private @Nullable ByteBuffer part;

  private PartReader(Stream stream, IntFunction<ByteBuffer> buffers) {
    this.stream = stream;
    this.buffers = buffers;
  }

  /**
   * Sends a request, and completes when the buffer is full. Fails with BLOCK_NOT_FOUND, PEER_FAULT,
   * PEER_TIMEOUT or the errors of streams. The buffer is not used afterwards.
   *
   * @param buffers receives the block's length, and returns the buffer for the requested bytes
   */
  static CompletionStage<Void> read(
      Stream stream, PartRequest request, IntFunction<ByteBuffer> buffers) {
    var reader = new PartReader(stream, buffers);
    EventLoop.Timer timeout =
        ProgressTimeout.start(
            stream.connection(),
            IDLE_MAX,
            () ->
                reader.failed(
                    new DefraException(
                        ErrorCode.PEER_TIMEOUT, "the peer did not send the block in time")));
    stream.read(reader);
    stream.write(request.encode());
    stream.closeWrite();
    return reader.done.whenComplete((read, failure) -> timeout.cancel());
  }

  @Override
  public void data(Bytes bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes.unsafeArray());
    while (header.hasRemaining() && in.hasRemaining()) {
      header.put(in.get());
    }
    if (header.hasRemaining()) {
      return;
    }
    try {
      append(in);
    } catch (DefraException fault) {
      failed(fault);
    }
  }

  private void append(ByteBuffer in) {
    if (part == null) {
      int length = header.getInt(0);
      if (length <= 0) {
        throw new DefraException(ErrorCode.BLOCK_NOT_FOUND, "the peer does not have the block");
      }
      part = buffers.apply(length);
    }
    if (in.remaining() > part.remaining()) {
      throw SubDags.fault("more bytes than requested");
    }
    part.put(in);
  }

  @Override
  public void end() {
    if (part == null || part.hasRemaining()) {
      failed(SubDags.fault("truncated response"));
    } else {
      done.complete(null);
    }
  }

  @Override
  public void failed(DefraException failure) {
    stream.reset();
    done.completeExceptionally(failure);
  }
}
