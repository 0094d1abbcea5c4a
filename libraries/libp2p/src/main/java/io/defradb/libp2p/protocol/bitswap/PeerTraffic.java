package io.defradb.libp2p.protocol.bitswap;

import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.util.Optional;

/** Reports the incoming traffic of peers to bitswap, so that it waits for blocks on slow links. */
interface PeerTraffic {
  /** Returns whether a message from the peer has arrived in part. It may be the wanted block. */
  boolean isReceiving(PeerId peer);

  /** Returns the time since data last moved to or from the peer, empty if it is not connected. */
  Optional<Duration> sinceProgress(PeerId peer);
}
