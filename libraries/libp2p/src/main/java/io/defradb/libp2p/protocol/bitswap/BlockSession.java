package io.defradb.libp2p.protocol.bitswap;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A bitswap session: fetches related blocks by CID from peers, preferring the peers that delivered
 * its earlier blocks. Thread-safe.
 */
@PublicApi
public interface BlockSession extends AutoCloseable {
  /**
   * Fetches a block; its data is verified against the CID but not stored. The request is sent at
   * once unless {@link BitswapSettings#activeMax} others are running. The stage completes on the
   * host's event loop, so its dependent actions must not block.
   *
   * @param limit timeout, counted from when the request starts. It is extended while data moves on
   *     the connection of a peer that should send the block
   * @return fails with {@code PEER_TIMEOUT} after the limit, {@code UNAVAILABLE} if the session is
   *     closed, {@code BUSY} if too many fetches are queued
   */
  CompletionStage<Bytes> fetch(Cid cid, Duration limit);

  /** Returns the first peers that have delivered blocks of this session. */
  default List<PeerId> suppliers() {
    return List.of();
  }

  /** Cancels the running fetches and notifies the peers. Idempotent. */
  @Override
  void close();
}
