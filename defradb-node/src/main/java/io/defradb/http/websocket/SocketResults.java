package io.defradb.http.websocket;

import io.defradb.http.dispatch.StreamPump;
import io.defradb.http.websocket.SocketRequest.End;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the results of a GraphQL subscription as WebSocket messages, and records how it has ended.
 * The stream's worker writes to it, and the event loop reads the end afterwards.
 */
final class SocketResults implements StreamPump.Output {
  private final String id;
  private final SocketWriter socket;
  private final BooleanSupplier isWanted;
  private volatile End end = End.INTERRUPTED;
  private volatile @Nullable ByteBuf failure;

  /** {@code isWanted} is checked on the event loop before each message. */
  SocketResults(String id, SocketWriter socket, BooleanSupplier isWanted) {
    this.id = id;
    this.socket = socket;
    this.isWanted = isWanted;
  }

  /** Sends each line as a result, but keeps a result that has only errors for the last message. */
  @Override
  public void write(ByteBuffer bytes) {
    ByteBuf lines = Unpooled.wrappedBuffer(bytes);
    for (int length = lines.bytesBefore((byte) '\n');
        length >= 0;
        length = lines.bytesBefore((byte) '\n')) {
      ByteBuf result = lines.readRetainedSlice(length);
      lines.skipBytes(1);
      if (ServerMessages.isFailure(result)) {
        failure = result;
      } else {
        socket.sendIf(ServerMessages.next(id, result), isWanted);
      }
    }
    lines.release();
    socket.channel().flush();
  }

  @Override
  public void complete() {
    end = End.COMPLETE;
  }

  @Override
  public void truncate() {
    if (end != End.INTERNAL_ERROR) {
      end = End.LOGIN_ENDED; // or cancelled: only these truncate a subscription
    }
  }

  void failInternally() {
    end = End.INTERNAL_ERROR;
  }

  End end() {
    return end;
  }

  /** Returns the last result if it has only errors. */
  @Nullable ByteBuf failure() {
    return failure;
  }
}
