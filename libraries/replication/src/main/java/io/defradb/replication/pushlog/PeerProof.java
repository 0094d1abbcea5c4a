package io.defradb.replication.pushlog;

import io.defradb.acp.Principal;
import io.defradb.libp2p.peer.PeerId;
import java.util.concurrent.CompletionStage;

/**
 * Requests proof of identity from a peer that has sent unsigned commits, so that access control can
 * check whether that peer may change the documents.
 */
@FunctionalInterface
public interface PeerProof {
  /**
   * Returns the proven identity, or the anonymous one if the peer proves none. Fails if the peer
   * cannot be asked now. Must not block.
   */
  CompletionStage<Principal> of(PeerId peer);
}
