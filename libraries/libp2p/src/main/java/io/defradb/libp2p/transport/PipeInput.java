package io.defradb.libp2p.transport;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the bytes received on a libp2p connection to its current reader, and buffers those that
 * are not consumed yet. It buffers what the reader leaves or what arrives without a reader, at most
 * {@value #BUFFERED_BYTES_MAX} bytes. Used on the pipe's event loop only.
 */
public final class PipeInput {
  static final int BUFFERED_BYTES_MAX = 256 * 1024;

  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private ByteBuffer buffered = EMPTY;
  private @Nullable PipeReader reader;
  private @Nullable DefraException end;
  private boolean isDelivering;
  private boolean hasEnded;

  /**
   * Sets the reader; see {@link Pipe#read}. If the pipe has ended, the reader is notified at once.
   */
  public void read(PipeReader next) {
    reader = next;
    if (end != null) {
      next.closed(end);
    } else if (!isDelivering) {
      offer(EMPTY);
    }
  }

  /**
   * Delivers new bytes. Exceptions of the reader are passed on, and the pipe must then end. Throws
   * {@code PEER_FAULT} when too many bytes remain unread.
   */
  public void offer(ByteBuffer bytes) {
    if (hasEnded) {
      return;
    }
    ByteBuffer current = buffered.hasRemaining() ? joined(buffered, bytes) : bytes;
    buffered = EMPTY;
    isDelivering = true;
    try {
      PipeReader calledReader = null;
      while (current.hasRemaining() && reader != null && reader != calledReader && !hasEnded) {
        calledReader = reader;
        calledReader.data(current);
      }
    } finally {
      isDelivering = false;
    }
    if (current.hasRemaining() && !hasEnded) {
      buffer(current, current != bytes);
    }
  }

  /** Ends the input and notifies the reader. */
  public void end(DefraException cause) {
    if (hasEnded) {
      return;
    }
    end = cause;
    hasEnded = true;
    buffered = EMPTY;
    if (reader != null) {
      reader.closed(cause);
    }
  }

  /** Stops delivery without notifying the reader. */
  public void close() {
    hasEnded = true;
    buffered = EMPTY;
  }

  public void writable() {
    if (reader != null && !hasEnded) {
      reader.writable();
    }
  }

  /**
   * Buffers unread bytes, with room for as many again so that a frame in many pieces is not copied
   * for each one.
   */
  private void buffer(ByteBuffer left, boolean isOwn) {
    if (left.remaining() > BUFFERED_BYTES_MAX) {
      throw new DefraException(ErrorCode.PEER_FAULT, "too many unread bytes");
    }
    if (isOwn && left.remaining() >= left.capacity() / 4) {
      buffered = left;
    } else {
      buffered = ByteBuffer.allocate(Math.max(512, 2 * left.remaining()));
      buffered.put(left).flip();
    }
  }

  private static ByteBuffer joined(ByteBuffer buffered, ByteBuffer bytes) {
    if (!bytes.hasRemaining()) {
      return buffered;
    }
    int needed = buffered.remaining() + bytes.remaining();
    ByteBuffer target = buffered;
    if (buffered.capacity() - buffered.position() < needed) {
      target = ByteBuffer.allocate(2 * needed);
      target.put(buffered).flip();
    }
    int from = target.position();
    target.position(target.limit()).limit(target.capacity());
    target.put(bytes).flip();
    target.position(from);
    return target;
  }
}
