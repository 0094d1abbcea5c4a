package io.defradb.libp2p.protocol.autonat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The client side of one version of libp2p's AutoNAT: requests that a peer dial this host back, to
 * learn which of its addresses are publicly reachable.
 */
interface DialBackClient {
  /** Returns the protocol that a peer must support. */
  String protocol();

  /**
   * Asks a peer to dial one or more of the addresses. Returns those that it has tried, each with
   * whether it was reached; none if the peer refuses. Fails if the peer does not respond.
   *
   * @param server a direct connection to the peer
   */
  CompletionStage<Map<Multiaddr, Boolean>> check(Connection server, List<Multiaddr> addresses);
}
