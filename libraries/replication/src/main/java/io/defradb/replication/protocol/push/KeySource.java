package io.defradb.replication.protocol.push;

import io.defradb.multiformats.Cid;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Obtains the missing encryption keys that this node needs to merge encrypted commits received from
 * peers.
 */
@FunctionalInterface
public interface KeySource {
  /** Obtains no keys; for nodes that do not request any. */
  KeySource NONE = keys -> CompletableFuture.completedFuture(false);

  /**
   * Requests keys and returns whether all of them are stored now. Never fails and ends after a
   * timeout. Must not block.
   *
   * @param keys CIDs of encryption blocks
   */
  CompletionStage<Boolean> fetch(Set<Cid> keys);
}
