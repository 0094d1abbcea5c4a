package io.defradb.libp2p.protocol.bitswap;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A caller's pending request to fetch one block with bitswap: its CID, timeout, preferred peers and
 * result future. {@code group} is shared by the fetches of a session. Used on the host's event loop
 * only.
 */
record Fetch(Cid cid, Duration limit, Group group, CompletableFuture<Bytes> result) {

  /** The peers that a session asks first. */
  static final class Group {
    private static final int PREFERRED_MAX = 16;

    private final List<PeerId> origin;
    private final List<PeerId> preferred;

    /** Is read by other threads, too. */
    private final CopyOnWriteArrayList<PeerId> suppliers = new CopyOnWriteArrayList<>();

    Group(List<PeerId> preferred) {
      this.preferred = new ArrayList<>(preferred.stream().limit(PREFERRED_MAX).toList());
      this.origin = List.copyOf(this.preferred);
    }

    /** Returns the initially preferred peers. Limits apply per such group of peers. */
    List<PeerId> origin() {
      return origin;
    }

    List<PeerId> preferred() {
      return preferred;
    }

    List<PeerId> suppliers() {
      return List.copyOf(suppliers);
    }

    /** Moves a peer that sent a block to the front. */
    void prefer(PeerId peer) {
      if (suppliers.size() < PREFERRED_MAX) {
        suppliers.addIfAbsent(peer);
      }
      if (preferred.isEmpty() || !preferred.getFirst().equals(peer)) {
        preferred.remove(peer);
        preferred.addFirst(peer);
        if (preferred.size() > PREFERRED_MAX) {
          preferred.remove(PREFERRED_MAX);
        }
      }
    }
  }
}
