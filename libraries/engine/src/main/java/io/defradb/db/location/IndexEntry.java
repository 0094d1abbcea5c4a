package io.defradb.db.location;

import io.defradb.multiformats.Cid;

/**
 * Packs an entry of the index into a positive {@code long}: the first 35 bits of a digest, and the
 * distance of its record from the base of a table or run. Entries therefore sort by digest.
 */
final class IndexEntry {
  static final int OFFSET_BITS = 28;
  static final int HASH_BITS = Long.SIZE - 1 - OFFSET_BITS;
  static final long OFFSET_MAX = (1L << OFFSET_BITS) - 1;

  private static final int HASH_BYTES = (HASH_BITS + Byte.SIZE - 1) / Byte.SIZE;

  private IndexEntry() {}

  static long hash(Cid cid) {
    byte[] digest = cid.digest().unsafeArray();
    long first = 0;
    for (int i = 0; i < HASH_BYTES; i++) {
      first = first << Byte.SIZE | digest[i] & 0xff;
    }
    return first >>> (HASH_BYTES * Byte.SIZE - HASH_BITS);
  }

  static long of(long hash, long offset) {
    return hash << OFFSET_BITS | offset;
  }

  static long hash(long entry) {
    return entry >>> OFFSET_BITS;
  }

  static long offset(long entry) {
    return entry & OFFSET_MAX;
  }
}
