package io.defradb.libp2p.transport;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.address.Multiaddr;

/**
 * The common interface of libp2p's transport connections, such as TCP or QUIC: gives the host a
 * connection's local and remote address and event loop, and closes the connection. Represents this
 * host's end, and is used on its {@link #loop} only.
 */
@PublicApi
public interface Link {
  EventLoop loop();

  /** Returns the address of this end, without {@code /p2p}. */
  Multiaddr localAddress();

  Multiaddr remoteAddress();

  /**
   * Sets a callback for changes of the {@link #remoteAddress}, which only some transports allow.
   */
  default void onMoved(Runnable listener) {}

  /** Returns whether a relay limits the duration of the connection or the amount of its data. */
  default boolean isLimited() {
    return false;
  }

  /** Returns whether the other end may be a proxy that connects for a peer somewhere else. */
  default boolean isProxied() {
    return false;
  }

  /** Returns the meter of the connection's traffic. By default it reports no progress. */
  default TransferMeter meter() {
    return new TransferMeter(loop());
  }

  /** Sends the written data, then closes the connection. Idempotent. */
  void close();
}
