package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import java.util.concurrent.CompletionStage;

/**
 * Decides which peers a libp2p host talks to. Until a secured connection is admitted, the host does
 * not list it, notifies no listener of it, and serves only the open protocols on it. Thread-safe
 * and non-blocking.
 */
@PublicApi
public interface ConnectionGate {
  /**
   * Checks a new connection. The gate can open and serve streams of its open protocols on it. If
   * the stage fails or outlasts the handshake's time limit, the connection is closed, and a dial
   * fails with that cause.
   */
  CompletionStage<?> check(Connection connection);

  /** Returns whether a protocol is served before a connection is admitted. */
  boolean isOpen(String protocol);

  /** Returns whether the connections to a peer stay open when surplus connections are closed. */
  boolean isNeeded(PeerId peer);

  /** Returns the limit of admitted connections, which applies if the host's own limit is lower. */
  int connectionsMax();
}
