package io.defradb.replication.keyexchange;

import io.defradb.libp2p.peer.PeerId;
import java.util.concurrent.CompletionStage;

/**
 * Selects the access check for a peer that requests document encryption keys, based on the peer's
 * identity. The check is a {@link KeyAccess}.
 */
@FunctionalInterface
public interface KeyGuard {
  /** Returns the permissions of {@code author}, who signed the request. Never blocks or fails. */
  CompletionStage<KeyAccess> of(PeerId author);
}
