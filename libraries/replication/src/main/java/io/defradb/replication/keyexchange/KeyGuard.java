package io.defradb.replication.keyexchange;

import io.defradb.libp2p.peer.PeerId;
import java.util.concurrent.CompletionStage;

/**
 * Determines the identity of a peer that requests document encryption keys, and returns the check
 * that decides which keys the peer may receive. The check is a {@link KeyAccess}.
 */
@FunctionalInterface
public interface KeyGuard {
  /** Returns the permissions of {@code author}, who signed the request. Never blocks or fails. */
  CompletionStage<KeyAccess> of(PeerId author);
}
