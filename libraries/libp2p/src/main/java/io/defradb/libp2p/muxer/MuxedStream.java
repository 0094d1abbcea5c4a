package io.defradb.libp2p.muxer;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.CompletableFuture;

/**
 * A raw byte stream of a libp2p stream multiplexer (yamux or QUIC), below protocol negotiation. It
 * belongs to a {@link Muxer}. Used on the pipe's event loop only.
 */
@PublicApi
public interface MuxedStream {
  /**
   * Queues bytes. {@code taken} completes when all of them were sent within the receive window of
   * the peer, or fails with {@code BUSY}, {@code STREAM_RESET} or {@code PEER_CLOSED}.
   */
  void write(Bytes bytes, CompletableFuture<Void> taken);

  /** Closes the write direction. The peer is notified after all written data. */
  void closeWrite();

  /** Aborts both directions. The reader is not called any more. */
  void reset();

  /** Sets the reader. Data received earlier waits within the receive window. */
  void read(Reader reader);

  /** Stops passing data to the reader until {@link #resume}. */
  void pause();

  void resume();

  /**
   * Reports the number of bytes that the reader retains until more data arrives. They count as
   * unread. Throws {@code BUSY} if they exceed the limits of the connection or the host.
   */
  void hold(int bytes);

  /**
   * Raises the receive window to {@code bytes}, within the limits of the muxer. Useful for bursts
   * from senders that drop whatever does not fit at once.
   */
  void widen(int bytes);

  /** Receives data any number of times, then either the end or a failure. */
  interface Reader {
    void data(Bytes bytes);

    void end();

    void failed(DefraException failure);
  }
}
