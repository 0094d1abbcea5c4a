package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import java.util.concurrent.CompletionStage;

/**
 * Looks up the network addresses of a libp2p peer by its peer ID, for example in the Kademlia DHT.
 */
@FunctionalInterface
@PublicApi
public interface PeerRouting {
  /**
   * Asks other peers for the addresses of the peer. Fails with {@code PEER_UNREACHABLE} if none
   * knows it and with {@code BUSY} if too many searches are running. Must not block.
   */
  CompletionStage<PeerAddresses> find(PeerId peer);
}
