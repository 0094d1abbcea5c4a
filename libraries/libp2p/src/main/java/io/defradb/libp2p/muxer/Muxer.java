package io.defradb.libp2p.muxer;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.libp2p.transport.Pipe;

/**
 * A libp2p stream multiplexer, such as yamux, which opens and accepts many independent streams over
 * one connection. Used on the pipe's event loop only.
 */
@PublicApi
public interface Muxer {
  /** Starts reading the pipe and calling the listener. Call it once. */
  void start();

  /** Opens a stream. Throws {@code BUSY} above the limits and {@code PEER_CLOSED} after the end. */
  MuxedStream open();

  /** Returns the number of open streams, whichever side opened them. */
  int streamCount();

  /**
   * Checks now whether the peer still responds, and ends the connection if it does not. A muxer
   * that notices this within seconds by itself need not do anything.
   */
  default void probe() {}

  /** Notifies the peer and closes the pipe. The streams fail and the listener is called. */
  void close();

  /** Receives events caused by the peer. */
  interface Listener {
    /** Called when the peer has opened a stream. */
    void opened(MuxedStream stream);

    /** Called once, as the last event, when the connection has ended. */
    void closed(DefraException cause);
  }

  /** Creates muxers for new connections. */
  interface Factory {
    /** Returns the name used in protocol negotiation. */
    String protocol();

    Muxer over(Pipe pipe, boolean isDialer, Listener listener);
  }
}
