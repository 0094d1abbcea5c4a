package io.defradb.replication.headexchange;

import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.digest.ChainHeads;
import java.util.List;

/**
 * A peer's result for one range of document IDs in set reconciliation: equal, a list of its
 * documents' newest commits, or subranges to compare next.
 */
sealed interface RangeResult {
  /** Both nodes have the same heads in the range. */
  record Equal() implements RangeResult {}

  /**
   * The range differs. These are all heads that the responding node has in it.
   *
   * @param hidden fingerprints of chains that the node does not name to this peer, so that the peer
   *     recognizes those that it has
   */
  record Listed(List<ChainHeads> chains, List<Bytes> hidden) implements RangeResult {
    public Listed {
      chains = List.copyOf(chains);
      hidden = List.copyOf(hidden);
    }
  }

  /** The range differs and is divided into these parts, in order. */
  record Split(List<Part> parts) implements RangeResult {
    public Split {
      parts = List.copyOf(parts);
    }
  }

  /** A part of a range. It ends where the next one begins, the last one with the range. */
  record Part(DocId from, Bytes fingerprint) {}
}
