package io.defradb.libp2p.transport;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.address.Multiaddr;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A libp2p transport, such as TCP or WebSocket, that dials and accepts raw connections on the
 * multiaddrs that it supports. Thread-safe; dialling does not block.
 */
@PublicApi
public interface Transport {
  /** Returns whether this transport can dial the address. */
  boolean serves(Multiaddr address);

  /** Returns whether this transport can listen on the address. */
  default boolean canListen(Multiaddr address) {
    return serves(address);
  }

  /**
   * Opens a connection; the stage completes on the pipe's event loop. Fails with {@code
   * PEER_UNREACHABLE}, at the latest after {@code limit}. If the stage is cancelled first, the
   * connection is closed.
   */
  CompletionStage<Pipe> dial(Multiaddr address, Duration limit);

  /**
   * Opens a connection like {@link #dial}, but from the port on which this transport listens, if
   * that is possible. A router then shows both to other networks as one address.
   */
  default CompletionStage<Pipe> dialFromListenPort(Multiaddr address, Duration limit) {
    return dial(address, limit);
  }

  /**
   * Listens on an address and waits until it is bound. {@code accepted} is called on each new
   * pipe's event loop. Throws {@code ADDRESS_IN_USE}.
   */
  Listener listen(Multiaddr address, Consumer<Pipe> accepted);

  /** A bound listen address. */
  interface Listener extends AutoCloseable {
    /** Returns the bound address, with the actual port instead of 0. */
    Multiaddr address();

    @Override
    void close();
  }
}
