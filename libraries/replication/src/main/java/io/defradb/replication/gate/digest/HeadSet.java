package io.defradb.replication.gate.digest;

import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A snapshot of the heads (newest commits) of a collection's documents that hashes, splits and
 * lists ranges of document IDs for set reconciliation with a peer. It contains all heads, or those
 * that the peer may learn, as one transaction sees them. Not thread-safe, and valid as long as the
 * transaction.
 */
public final class HeadSet {
  private final SumIndex index;
  private final HeadScan heads;
  private final Predicate<DocId> isListed;

  /** Creates a set. {@code isListed} restricts {@link #list}, but not the sums. */
  HeadSet(SumIndex index, HeadScan heads, Predicate<DocId> isListed) {
    this.index = index;
    this.heads = heads;
    this.isListed = isListed;
  }

  /** Returns a set without documents. */
  public static HeadSet empty() {
    return new HeadSet(new SumIndex(), (range, visitor) -> {}, _ -> false);
  }

  public HeadSum sum(DocIdRange range) {
    return index.sum(range, heads);
  }

  /** Returns the number of documents, without the collection's own chain. */
  public long countDocuments() {
    HeadSum all = sum(DocIdRange.ALL);
    List<ChainHeads> first = list(DocIdRange.ALL, 1);
    return all.chains() - (!first.isEmpty() && first.getFirst().isCollection() ? 1 : 0);
  }

  /**
   * Divides a range with at least two chains into 2 to {@code parts} parts of similar size, and
   * returns their starts. Returns nothing if permissions were revoked and the range's sum did not
   * show it; call {@link #sum} again for the correct one.
   */
  public List<DocId> split(DocIdRange range, int parts) {
    return index.split(range, parts, heads);
  }

  /** Returns the first {@code max} chains of a range, sorted by DocID. */
  public List<ChainHeads> list(DocIdRange range, int max) {
    List<ChainHeads> found = new ArrayList<>();
    heads.scanVisible(
        range,
        next -> {
          if (isListed.test(next.docId())) {
            found.add(next);
          }
          return found.size() < max;
        });
    return found;
  }

  /** Returns the fingerprints of the chains in a small range that {@link #list} leaves out. */
  public List<Bytes> hidden(DocIdRange range) {
    List<Bytes> found = new ArrayList<>();
    heads.scanVisible(
        range,
        next -> {
          if (!isListed.test(next.docId())) {
            found.add(HeadSum.of(next).fingerprint());
          }
          return true;
        });
    return found;
  }
}
