package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A secured, multiplexed libp2p connection to an authenticated peer, on which streams can be
 * opened. Thread-safe.
 */
@PublicApi
public interface Connection {
  PeerId remotePeer();

  /**
   * Returns the peer's address without {@code /p2p}. The address of an inbound connection cannot be
   * dialled.
   */
  Multiaddr remoteAddress();

  Multiaddr localAddress();

  /** Returns whether this host dialled the peer. */
  boolean isOutbound();

  boolean isOpen();

  /** Returns whether the peer is on this machine: on loopback, and behind no relay or proxy. */
  default boolean isLocal() {
    return false;
  }

  /**
   * Returns whether the connection leads through a relay that limits its duration or the amount of
   * its data. New streams to the peer use another connection if there is one.
   */
  boolean isLimited();

  /**
   * Returns the time since the last few kilobytes crossed the link, in either direction. A
   * connection that does not measure this reports no progress, so that timeouts are not extended.
   */
  default Duration sinceProgress() {
    return Duration.ofNanos(Long.MAX_VALUE);
  }

  /** Returns the protocols that the peer reported through identify; empty until then. */
  Set<String> protocols();

  /** Returns the event loop that calls the readers of all streams of this connection. */
  EventLoop loop();

  /** Opens a stream over this connection, like {@link Host#open}. */
  CompletionStage<Stream> open(List<String> protocols);

  /** Notifies the peer and closes the connection. Its streams fail. */
  void close();
}
