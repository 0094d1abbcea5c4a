package io.defradb.libp2p.protocol.bitswap;

import io.defradb.libp2p.peer.PeerId;

/**
 * A callback through which the bitswap client sends a block request (want) or its cancellation to a
 * peer. The want list calls it while deciding, so implementations must not call the want list back.
 */
@FunctionalInterface
interface WantOutput {
  void send(PeerId peer, Want want);
}
