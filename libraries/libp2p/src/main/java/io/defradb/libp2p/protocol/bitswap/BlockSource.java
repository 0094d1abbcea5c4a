package io.defradb.libp2p.protocol.bitswap;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Supplies bitswap with the locally stored blocks that a peer requests, omitting those that the
 * peer may not read.
 */
@FunctionalInterface
@PublicApi
public interface BlockSource {
  /**
   * Reads blocks, in the order of {@code cids}. A block is empty if it is missing or {@code peer}
   * may not read it. The result may cover only the first CIDs, but at least one, and should end
   * when it contains {@code bytesMax} bytes; the rest is requested by another call. Called on the
   * host's event loop and must not block; the stage may complete on any thread. There is at most
   * one call at a time per peer.
   */
  CompletionStage<List<Optional<Bytes>>> read(PeerId peer, List<Cid> cids, int bytesMax);
}
