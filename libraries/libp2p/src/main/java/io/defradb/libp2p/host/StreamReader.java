package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;

/**
 * A callback that receives the incoming data of a libp2p stream, followed by its end or failure. It
 * is called on the connection's event loop: data any number of times, then either {@link #end} or
 * {@link #failed}. After this side resets the stream, nothing is called. Any exception resets the
 * stream.
 */
@PublicApi
public interface StreamReader {
  /** Receives the next bytes, at least one, with arbitrary boundaries. */
  void data(Bytes bytes);

  /** Called when the peer has closed its write direction. */
  void end();

  /**
   * Called when the stream fails: with {@code STREAM_RESET} by the peer, {@code PEER_CLOSED} with
   * the connection, or another code.
   */
  void failed(DefraException failure);
}
