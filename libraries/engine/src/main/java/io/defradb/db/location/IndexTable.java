package io.defradb.db.location;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The newest entries of the index, in memory. The first bits of a digest select an unsorted bucket.
 * Appending touches few cache lines, and small buckets are quickly searched and sorted.
 * Thread-safe.
 */
final class IndexTable {
  private static final int BUCKET_BITS = 10;
  private static final long[] EMPTY = {};

  /** All records of the table have greater numbers. */
  final long base;

  private final long[][] buckets = new long[1 << BUCKET_BITS][];
  private final int[] sizes = new int[buckets.length];
  private int size;

  IndexTable(long base) {
    this.base = base;
    Arrays.fill(buckets, EMPTY);
  }

  synchronized int size() {
    return size;
  }

  /** Returns whether the table can have an entry for a record. */
  boolean reaches(long seq) {
    return seq > base && seq - base <= IndexEntry.OFFSET_MAX;
  }

  /** Adds entries from a position on while they fit, and returns the position after them. */
  synchronized int add(IndexBatch blocks, int from, int sizeMax) {
    int next = from;
    for (; next < blocks.size() && size < sizeMax && reaches(blocks.seq(next)); next++) {
      append(blocks.hash(next), blocks.seq(next));
    }
    return next;
  }

  synchronized void add(long hash, long seq) {
    append(hash, seq);
  }

  private void append(long hash, long seq) {
    int bucket = bucket(hash);
    if (sizes[bucket] == buckets[bucket].length) {
      buckets[bucket] = Arrays.copyOf(buckets[bucket], Math.max(5, 2 * sizes[bucket]));
    }
    buckets[bucket][sizes[bucket]++] = IndexEntry.of(hash, seq - base);
    size++;
  }

  private static int bucket(long hash) {
    return (int) (hash >>> (IndexEntry.HASH_BITS - BUCKET_BITS));
  }

  /** Returns the numbers of the records that may have a block, the newest first. */
  synchronized List<Long> find(long hash) {
    List<Long> seqs = new ArrayList<>();
    int bucket = bucket(hash);
    long[] entries = buckets[bucket];
    for (int i = sizes[bucket] - 1; i >= 0; i--) {
      if (IndexEntry.hash(entries[i]) == hash) {
        seqs.add(base + IndexEntry.offset(entries[i]));
      }
    }
    seqs.sort(Comparator.reverseOrder());
    return seqs;
  }

  /** Adds the entries to a run with the same base. Readers do not wait for the sort. */
  void writeTo(RunWriter run) {
    for (int bucket = 0; bucket < buckets.length; bucket++) {
      long[] entries;
      synchronized (this) {
        entries = Arrays.copyOf(buckets[bucket], sizes[bucket]);
      }
      Arrays.sort(entries);
      for (long entry : entries) {
        run.add(entry);
      }
    }
  }
}
