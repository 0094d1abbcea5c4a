package io.defradb.replication.pushlog;

import io.defradb.acp.Principal;
import io.defradb.libp2p.peer.PeerId;
import java.util.concurrent.CompletionStage;

/**
 * Authenticates a peer by requesting proof of its identity, so that its permission to send unsigned
 * commits can be checked.
 */
@FunctionalInterface
public interface PeerProof {
  /**
   * Returns the proven identity, or the anonymous one if the peer proves none. Fails if the peer
   * cannot be asked now. Must not block.
   */
  CompletionStage<Principal> of(PeerId peer);
}
