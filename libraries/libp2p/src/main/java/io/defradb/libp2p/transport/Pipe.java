package io.defradb.libp2p.transport;

import io.defradb.api.PublicApi;

/**
 * An ordered, bidirectional byte stream between two libp2p hosts, below stream multiplexing: a raw
 * connection such as TCP, or an encryption layer around one. Used on its {@link #loop} only.
 */
@PublicApi
public interface Pipe extends Link {
  /**
   * Sets the reader, replacing the previous one. Bytes that the previous reader left are delivered
   * immediately or, if called from within its {@link PipeReader#data}, after that call.
   */
  void read(PipeReader reader);

  /**
   * Writes a copy of {@code length} bytes. They are sent by the next {@link #flush} at the latest.
   * Never blocks or rejects data; ignored after the end.
   */
  void write(byte[] array, int from, int length);

  void flush();

  /**
   * Closes the pipe without sending the written data, because the peer does not respond. A new
   * connection can use the same addresses at once.
   */
  default void abort() {
    close();
  }

  /**
   * Returns false while much data is waiting to be sent. Writers of large data must then wait for
   * {@link PipeReader#writable}; short messages may still be written.
   */
  boolean isWritable();

  /**
   * Sends the written data, then closes the pipe. The reader is not called any more. Idempotent.
   */
  @Override
  void close();
}
