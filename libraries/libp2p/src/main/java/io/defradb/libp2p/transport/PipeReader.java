package io.defradb.libp2p.transport;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import java.nio.ByteBuffer;

/**
 * A callback that receives the incoming bytes, writability changes and closing of a libp2p
 * connection's byte stream. It is called on the event loop of its {@link Pipe}.
 */
@PublicApi
public interface PipeReader {
  /**
   * Receives bytes in an array-backed buffer that is valid only during the call. Unread bytes are
   * delivered again together with the next ones, so a reader of frames needs no buffer of its own.
   * An exception ends the pipe.
   */
  void data(ByteBuffer bytes);

  /** Called when {@link Pipe#isWritable} becomes true again. */
  default void writable() {}

  /**
   * Called last, when the pipe has ended: with {@code PEER_CLOSED} or with the error that broke it.
   */
  void closed(DefraException cause);
}
