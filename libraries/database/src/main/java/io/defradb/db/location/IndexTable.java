package io.defradb.db.location;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** The newest entries of the index, in a hash table in memory. Thread-safe. */
final class IndexTable {
  /** All records of the table have greater numbers. */
  final long base;

  private long[] slots = new long[1024];
  private int size;

  IndexTable(long base) {
    this.base = base;
  }

  synchronized int size() {
    return size;
  }

  /** Returns whether the table can have an entry for a record. */
  boolean reaches(long seq) {
    return seq > base && seq - base <= IndexEntry.OFFSET_MAX;
  }

  synchronized void add(long hash, long seq) {
    if (2 * size == slots.length) {
      long[] more = new long[2 * slots.length];
      for (long entry : slots) {
        if (entry != 0) {
          insert(more, entry);
        }
      }
      slots = more;
    }
    insert(slots, IndexEntry.of(hash, seq - base));
    size++;
  }

  private static void insert(long[] slots, long entry) {
    int mask = slots.length - 1;
    int slot = (int) IndexEntry.hash(entry) & mask;
    while (slots[slot] != 0) {
      slot = (slot + 1) & mask;
    }
    slots[slot] = entry;
  }

  /** Returns the numbers of the records that may have a block, the newest first. */
  synchronized List<Long> find(long hash) {
    List<Long> seqs = new ArrayList<>();
    int mask = slots.length - 1;
    for (int slot = (int) hash & mask; slots[slot] != 0; slot = (slot + 1) & mask) {
      if (IndexEntry.hash(slots[slot]) == hash) {
        seqs.add(base + IndexEntry.offset(slots[slot]));
      }
    }
    seqs.sort(Comparator.reverseOrder());
    return seqs;
  }

  /** Adds the entries to a run with the same base. Readers do not wait for the sort. */
  void writeTo(RunWriter run) {
    long[] entries;
    synchronized (this) {
      entries = new long[size];
      int count = 0;
      for (long entry : slots) {
        if (entry != 0) {
          entries[count++] = entry;
        }
      }
    }
    Arrays.sort(entries);
    for (long entry : entries) {
      run.add(entry);
    }
  }
}
