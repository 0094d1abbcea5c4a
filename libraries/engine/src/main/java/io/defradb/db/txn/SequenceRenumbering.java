package io.defradb.db.txn;

import io.defradb.db.log.LogKeys;

/**
 * Assigns final, gapless sequence numbers in the node's change log to the commits of a transaction
 * that was too large for memory. They replace the provisional numbers with which the commits were
 * spilled to disk.
 *
 * <p>Most of its commits are fixed: they get consecutive numbers that start slightly ahead of the
 * log, while others still commit. How many numbers those leave unused is known only at the end. The
 * last commits of the transaction are movable: they form groups of 2^n, 2^(n-1), … 1 consecutive
 * commits, and a subset of the groups fills any gap exactly. The other groups follow the fixed
 * commits.
 *
 * @param first the number after the last commit of others
 * @param fixedFrom the number of the first fixed commit
 * @param fixed how many commits are fixed
 * @param movable how many are movable: a power of two minus one, and at least the gap
 */
record SequenceRenumbering(long first, long fixedFrom, long fixed, int movable) {

  long real(long provisional) {
    long index = provisional - LogKeys.PROVISIONAL;
    if (index < fixed) {
      return fixedFrom + index;
    }
    long gap = fixedFrom - first;
    long before = first;
    long behind = fixedFrom + fixed;
    long group = fixed;
    for (int size = largestGroup(movable); size > 0; size /= 2) {
      boolean isBefore = (gap & size) != 0;
      if (index < group + size) {
        return (isBefore ? before : behind) + index - group;
      }
      before += isBefore ? size : 0;
      behind += isBefore ? 0 : size;
      group += size;
    }
    throw new IllegalArgumentException("not a number of this transaction: " + provisional);
  }

  static int largestGroup(int movable) {
    return (movable + 1) / 2;
  }
}
