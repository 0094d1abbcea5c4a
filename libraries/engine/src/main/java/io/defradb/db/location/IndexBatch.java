package io.defradb.db.location;

import io.defradb.db.log.EncodedBlock;
import io.defradb.multiformats.Cid;
import java.util.Arrays;
import java.util.List;

/** Collects the blocks of a transaction, which enter the index together. Not thread-safe. */
public final class IndexBatch {
  /** The hash and the record's position of each block. */
  private long[] pairs = new long[32];

  private int size;
  private long firstSeq;

  /** Creates an empty batch. */
  public IndexBatch() {}

  /** Adds the blocks of the record at a position of the transaction. */
  public void add(List<EncodedBlock> blocks, long position) {
    for (EncodedBlock block : blocks) {
      add(block.cid(), position);
    }
  }

  /** Sets the number of the transaction's first record. */
  public IndexBatch at(long seq) {
    firstSeq = seq;
    return this;
  }

  IndexBatch add(Cid cid, long position) {
    if (2 * size == pairs.length) {
      pairs = Arrays.copyOf(pairs, 4 * pairs.length);
    }
    pairs[2 * size] = IndexEntry.hash(cid);
    pairs[2 * size + 1] = position;
    size++;
    return this;
  }

  int size() {
    return size;
  }

  long hash(int index) {
    return pairs[2 * index];
  }

  long seq(int index) {
    return firstSeq + pairs[2 * index + 1];
  }
}
