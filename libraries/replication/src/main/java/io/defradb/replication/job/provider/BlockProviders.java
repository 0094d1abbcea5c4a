package io.defradb.replication.job.provider;

import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Publishes and looks up provider records in the Kademlia DHT, which name the peers that have a
 * block. Thread-safe and non-blocking.
 */
public interface BlockProviders {
  /** Announces that this node has a block, and returns the number of peers informed. */
  CompletionStage<Integer> provide(Cid cid);

  /** Returns at most {@code max} peers that have announced a block. */
  CompletionStage<List<PeerAddresses>> providers(Cid cid, int max);
}
