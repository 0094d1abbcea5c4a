package io.defradb.db.location;

import io.defradb.db.keys.BlockLocation;
import io.defradb.multiformats.Cid;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory hash table from a block's CID digest to its location in the node's change log, which
 * buffers new locations until they are flushed to disk. Its arrays use about 50 bytes per entry. A
 * digest can have several locations. Thread-safe; but call {@code digest}, {@code location} and
 * {@code order} only after the last change.
 */
final class LocationMemtable {
  private static final int FIRST_CAPACITY = 1024;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] digests = new byte[FIRST_CAPACITY * Cid.DIGEST_BYTES];
  private long[] seqs = new long[FIRST_CAPACITY];
  private int[] blocks = new int[FIRST_CAPACITY];

  /**
   * Hash slots, twice as many as entries fit: an entry's index plus 1, or 0 if the slot is free.
   */
  private int[] slots = new int[2 * FIRST_CAPACITY];

  /** The previous entry with the same digest, for the few entries that have one. */
  private final Map<Integer, Integer> previous = new HashMap<>();

  /** The entries whose log value is being removed, or was. Older snapshots still find them. */
  private final BitSet removed = new BitSet();

  private int size;

  synchronized int size() {
    return size;
  }

  synchronized void add(byte[] digest, BlockLocation location) {
    if (size == seqs.length) {
      grow();
    }
    System.arraycopy(digest, 0, digests, size * Cid.DIGEST_BYTES, Cid.DIGEST_BYTES);
    seqs[size] = location.seq();
    blocks[size] = location.place();
    int slot = slot(digest, 0);
    if (slots[slot] != 0) {
      previous.put(size, slots[slot] - 1);
    }
    slots[slot] = ++size;
  }

  /** Decides whether a reader sees a location. */
  interface Visibility {
    boolean shows(long seq, boolean isRemoved);
  }

  /** Returns the newest location that a reader sees. */
  synchronized @Nullable BlockLocation find(byte[] digest, Visibility reader) {
    int entry = slots[slot(digest, 0)] - 1;
    while (entry >= 0 && !reader.shows(seqs[entry], removed.get(entry))) {
      entry = previous.getOrDefault(entry, -1);
    }
    return entry < 0 ? null : location(entry);
  }

  /** Marks the locations in a log value, and returns whether this table has any. */
  synchronized boolean setRemoved(long seq, boolean isRemoved) {
    int from = Arrays.binarySearch(seqs, 0, size, seq);
    if (from < 0) {
      return false;
    }
    while (from > 0 && seqs[from - 1] == seq) {
      from--;
    }
    for (int entry = from; entry < size && seqs[entry] == seq; entry++) {
      removed.set(entry, isRemoved);
    }
    return true;
  }

  /** Removes the locations of log entries above {@code seq}. Locations are added in log order. */
  synchronized void removeAbove(long seq) {
    if (lastSeq() <= seq) {
      return;
    }
    while (lastSeq() > seq) {
      previous.remove(--size);
    }
    Arrays.fill(slots, 0);
    refill();
  }

  /** Returns the slot of the digest at {@code from}, or the free one where it belongs. */
  private int slot(byte[] bytes, int from) {
    int mask = slots.length - 1;
    int slot = (int) (long) LONG.get(bytes, from) & mask;
    while (slots[slot] != 0 && !isAt(slots[slot] - 1, bytes, from)) {
      slot = slot + 1 & mask;
    }
    return slot;
  }

  boolean isAt(int entry, byte[] bytes, int from) {
    int at = entry * Cid.DIGEST_BYTES;
    return Arrays.equals(digests, at, at + Cid.DIGEST_BYTES, bytes, from, from + Cid.DIGEST_BYTES);
  }

  /** Doubles the capacity. Changes nothing if memory runs out. */
  private void grow() {
    int capacity = 2 * size;
    byte[] moreDigests = Arrays.copyOf(digests, Math.multiplyExact(capacity, Cid.DIGEST_BYTES));
    long[] moreSeqs = Arrays.copyOf(seqs, capacity);
    int[] moreBlocks = Arrays.copyOf(blocks, capacity);
    slots = new int[2 * capacity];
    digests = moreDigests;
    seqs = moreSeqs;
    blocks = moreBlocks;
    refill();
  }

  private void refill() {
    for (int entry = 0; entry < size; entry++) {
      slots[slot(digests, entry * Cid.DIGEST_BYTES)] = entry + 1;
    }
  }

  /** Returns the newest log entry with a location in this table, or 0 if it is empty. */
  synchronized long lastSeq() {
    return size == 0 ? 0 : seqs[size - 1];
  }

  byte[] digest(int entry) {
    int from = entry * Cid.DIGEST_BYTES;
    return Arrays.copyOfRange(digests, from, from + Cid.DIGEST_BYTES);
  }

  BlockLocation location(int entry) {
    return new BlockLocation(seqs[entry], blocks[entry]);
  }

  /**
   * Returns the indexes of the entries that are not removed, sorted by digest. Call it only after
   * the last change.
   */
  int[] order() {
    int numberBits = Integer.SIZE - Integer.numberOfLeadingZeros(size);
    long[] starts = new long[size];
    for (int i = 0; i < size; i++) {
      long unsigned = (long) LONG.get(digests, i * Cid.DIGEST_BYTES) ^ Long.MIN_VALUE;
      starts[i] = unsigned >>> numberBits << numberBits | i;
    }
    Arrays.sort(starts);
    int[] order = new int[size];
    for (int i = 0; i < size; i++) {
      int entry = (int) (starts[i] & (1L << numberBits) - 1);
      int at = i; // hardly ever moves an entry, because the first bits of digests differ
      while (at > 0 && isAfter(order[at - 1], entry)) {
        order[at] = order[--at];
      }
      order[at] = entry;
    }
    return removed.isEmpty()
        ? order
        : Arrays.stream(order).filter(entry -> !removed.get(entry)).toArray();
  }

  private boolean isAfter(int entry, int other) {
    int from = entry * Cid.DIGEST_BYTES;
    int otherFrom = other * Cid.DIGEST_BYTES;
    return Arrays.compareUnsigned(
            digests,
            from,
            from + Cid.DIGEST_BYTES,
            digests,
            otherFrom,
            otherFrom + Cid.DIGEST_BYTES)
        > 0;
  }
}
