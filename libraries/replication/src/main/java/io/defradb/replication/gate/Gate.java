package io.defradb.replication.gate;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Connects the views of peers to the database. Thread-safe.
 *
 * @param identities returns the identity that a peer proves, and fails if it cannot be asked now
 * @param workers read the store
 */
public record Gate(
    Database database,
    Views views,
    Function<PeerId, CompletionStage<Principal>> identities,
    Executor workers)
    implements BlockSource {
  /** Returns the access of a peer, independent of a connection. */
  public PeerAccess access(PeerId peer) {
    return new PeerAccess(this, peer, null);
  }

  /** Reads the blocks that a peer may see. Keys are stored separately, and are never returned. */
  @Override
  public CompletionStage<List<Optional<Bytes>>> read(PeerId peer, List<Cid> cids, int bytesMax) {
    return access(peer).read(view -> view.blocks(cids, bytesMax));
  }
}
