package io.defradb.libp2p.protocol.bitswap;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import java.util.Collection;
import java.util.List;

/**
 * Fetches content-addressed blocks from libp2p peers by CID and serves local blocks to them, as
 * implemented by bitswap. Thread-safe and non-blocking.
 */
@PublicApi
public interface BlockExchange {
  /**
   * Creates a session for fetches whose blocks are probably at the same peers.
   *
   * @param preferred peers to ask first, in this order, dialling them if necessary; if none of them
   *     has a block, all connected peers are asked
   */
  BlockSession session(List<PeerId> preferred);

  /**
   * Notifies the exchange of new blocks, which are sent to peers that requested them earlier. Call
   * it after the {@link BlockSource} can read them. Very cheap while no peer is waiting.
   */
  void stored(Collection<Cid> cids);
}
