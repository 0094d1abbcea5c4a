package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A libp2p stream: a bidirectional byte stream to a peer that carries one negotiated protocol over
 * a multiplexed connection. Thread-safe; all callbacks run on the connection's event loop.
 */
@PublicApi
public interface Stream extends Executor {
  /** Bytes of one stream that may wait for the peer's receive window. Further writes fail. */
  int WAITING_BYTES_MAX = 4 << 20;

  /** Returns the negotiated protocol. */
  String protocol();

  PeerId remotePeer();

  Connection connection();

  /**
   * Sends bytes, in the order of the calls. The stage completes when the muxer has sent all of them
   * within the peer's receive window; wait for it before writing more. Fails with {@code BUSY} if
   * {@link #WAITING_BYTES_MAX} bytes are waiting already, with {@code STREAM_RESET} or {@code
   * PEER_CLOSED}.
   */
  CompletionStage<Void> write(Bytes bytes);

  /** Closes the write direction. The peer reads the end after all written data. */
  void closeWrite();

  /** Aborts both directions at once. Idempotent. */
  void reset();

  /**
   * Sets the reader, which may be done only once. Data received earlier waits within the receive
   * window.
   */
  void read(StreamReader reader);

  /**
   * Reads until the peer closes its write direction and returns all bytes. This replaces {@link
   * #read} in protocols with one message per direction. Fails with {@code TOO_LARGE} or {@code
   * PEER_TIMEOUT} after resetting the stream, or as {@link StreamReader#failed} reports.
   *
   * @param bytesMax maximum number of bytes
   * @param limit timeout for all of them together, extended like a {@link ProgressTimeout}
   */
  default CompletableFuture<Bytes> readToEnd(int bytesMax, Duration limit) {
    return ContentReader.read(this, bytesMax, limit);
  }

  /** Stops passing data to the reader and extending the peer's window. */
  void pause();

  void resume();

  /**
   * Reports the bytes that the reader retains until a message is complete, replacing the previously
   * reported value. They count against the memory limits of the connection. Call it on the
   * connection's event loop. Throws {@code BUSY} above the limit; thrown from {@link
   * StreamReader#data}, this resets the stream.
   */
  void setRetainedBytes(int bytes);

  /**
   * Raises the receive window to {@code bytes}, within the limits of the connection. Useful for
   * bursts from senders that drop whatever does not fit at once.
   */
  void growWindow(int bytes);

  /** Runs a task on the event loop of the connection. */
  @Override
  void execute(Runnable task);
}
