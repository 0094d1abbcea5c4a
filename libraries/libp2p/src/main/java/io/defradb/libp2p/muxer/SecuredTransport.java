package io.defradb.libp2p.muxer;

import io.defradb.api.PublicApi;
import io.defradb.crypto.Signer;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Link;
import io.defradb.libp2p.transport.Transport;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A libp2p transport with built-in peer authentication and stream multiplexing, such as QUIC, that
 * dials and accepts connections. Thread-safe; dialling does not block.
 */
@PublicApi
public interface SecuredTransport {
  /** Returns whether this transport can dial the address. */
  boolean serves(Multiaddr address);

  /** Returns whether this transport can listen on the address. */
  boolean canListen(Multiaddr address);

  /**
   * Opens a connection; the stage completes on its event loop. Fails with {@code PEER_UNREACHABLE}
   * or {@code PEER_FAULT}, at the latest after {@code limit}, or with {@code UNSUPPORTED} if this
   * platform lacks the protocol.
   *
   * @param expected the peer that must be there, {@code null} = any
   */
  CompletionStage<SecuredConnection> dial(
      Multiaddr address, @Nullable PeerId expected, Duration limit);

  /**
   * Opens a connection like {@link #dial}, but from the port on which this transport listens, if
   * that is possible. A router then shows both to other networks as one address.
   */
  default CompletionStage<SecuredConnection> dialFromListenPort(
      Multiaddr address, @Nullable PeerId expected, Duration limit) {
    return dial(address, expected, limit);
  }

  /**
   * Makes the router of this host let in a peer that dials the listen port at the same time from
   * the given address. Lasts until the returned timer is cancelled; empty = not possible.
   */
  default Optional<EventLoop.Timer> punchHole(Multiaddr address) {
    return Optional.empty();
  }

  /**
   * Returns a transport that dials with another identity and the same limits; empty = not possible.
   */
  default Optional<SecuredTransport> withIdentity(Signer identity) {
    return Optional.empty();
  }

  /**
   * Listens on an address and waits until it is bound. Throws {@code ADDRESS_IN_USE}, or {@code
   * UNSUPPORTED} if this platform lacks the protocol.
   */
  Transport.Listener listen(Multiaddr address, Acceptor acceptor);

  /** Receives inbound connections. */
  interface Acceptor {
    /**
     * Called on the link's event loop when a peer begins a handshake. Close the link to refuse it.
     *
     * @param handshake completes on the event loop when the peer is authenticated
     */
    void accept(Link link, CompletionStage<SecuredConnection> handshake);
  }
}
