package io.defradb.db.order;

import java.util.Arrays;

/** A sorted list of distinct entries, in the store or in memory. */
interface SortedEntries {
  long size();

  byte[] get(long position);

  /** Returns the number of entries that are less than a bound. */
  default long rank(byte[] bound) {
    long from = 0;
    long to = size();
    while (from < to) {
      long middle = (from + to) >>> 1;
      if (Arrays.compareUnsigned(get(middle), bound) < 0) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return from;
  }
}
