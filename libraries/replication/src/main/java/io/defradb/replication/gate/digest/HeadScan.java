package io.defradb.replication.gate.digest;

import io.defradb.document.DocId;
import java.util.function.Predicate;

/**
 * Scans the heads (newest commits) of a collection's documents in ID order, to compute the hashes
 * by which two nodes find the documents that differ between them. Some documents can be invisible
 * to a peer.
 */
@FunctionalInterface
interface HeadScan {
  /**
   * Passes all chains of a range to {@code visitor}, sorted by DocID, until it returns false or the
   * range ends.
   */
  void scan(DocIdRange range, Predicate<ChainHeads> visitor);

  /** Returns whether a chain belongs to the sums. */
  default boolean isVisible(DocId docId) {
    return true;
  }

  /** Does the same as {@link #scan} for visible chains only. */
  default void scanVisible(DocIdRange range, Predicate<ChainHeads> visitor) {
    scan(range, next -> !isVisible(next.docId()) || visitor.test(next));
  }
}
