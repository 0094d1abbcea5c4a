package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;

/**
 * A callback that serves the inbound libp2p streams of a protocol for which it is registered with
 * the host.
 */
@FunctionalInterface
@PublicApi
public interface StreamHandler {
  /**
   * Handles a new stream in one of the handler's protocols. Called on the connection's event loop;
   * must not block, and must call {@link Stream#read} or reset the stream. Any exception resets the
   * stream.
   */
  void opened(Stream stream);
}
