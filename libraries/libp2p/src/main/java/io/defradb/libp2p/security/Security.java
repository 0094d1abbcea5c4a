package io.defradb.libp2p.security;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.Pipe;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A libp2p security protocol, such as Noise or TLS, that authenticates the remote peer and encrypts
 * a raw connection.
 */
@PublicApi
public interface Security {
  /** Returns the name used in protocol negotiation. */
  String protocol();

  /**
   * Returns whether a handshake can start without delay. A protocol that still needs a long
   * preparation is avoided if another one is available.
   */
  default boolean isReady() {
    return true;
  }

  /**
   * Performs the handshake. Call it on the pipe's event loop, where the stage completes with the
   * secured pipe; the caller must then set its reader immediately. Fails with {@code PEER_FAULT} or
   * {@code PEER_CLOSED}. The caller must close the pipe after a failure and enforce a timeout.
   *
   * @param expected the peer that the dialler expects, {@code null} = any
   * @param muxers supported muxers in order of preference, for protocols that negotiate one within
   *     the handshake
   */
  CompletionStage<Secured> secure(
      Pipe pipe, boolean isDialer, @Nullable PeerId expected, List<String> muxers);

  /**
   * A secured pipe to an authenticated peer.
   *
   * @param muxer the muxer agreed within the handshake, {@code null} = not negotiated yet
   */
  record Secured(Pipe pipe, PeerId peer, @Nullable String muxer) {}
}
