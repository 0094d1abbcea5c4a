package io.defradb.db.txn;

/**
 * Maps the hash (fingerprint) of a store key to the last committed transaction that wrote it, for
 * detecting transaction conflicts. A hash table of primitive numbers with at most 32 bytes per
 * entry. Not thread-safe.
 */
final class LatestWrites {
  private static final int FIRST_SLOTS = 1 << 10;

  /** Replaces the fingerprint zero, which marks free slots. */
  private static final long ZERO = 0x9e3779b97f4a7c15L;

  private long[] fingerprints = new long[FIRST_SLOTS];
  private long[] commits = new long[FIRST_SLOTS];
  private int size;

  /** Returns the commit's number, or 0 if none is known. */
  long get(long fingerprint) {
    return commits[slot(nonZero(fingerprint))];
  }

  /**
   * Sets the last commit that wrote the key.
   *
   * @param commit above 0
   */
  void put(long fingerprint, long commit) {
    if (4 * (size + 1) > 3 * fingerprints.length) {
      resize(2 * fingerprints.length);
    }
    long key = nonZero(fingerprint);
    int slot = slot(key);
    size += fingerprints[slot] == 0 ? 1 : 0;
    fingerprints[slot] = key;
    commits[slot] = commit;
  }

  /** Removes a fingerprint, unless a later commit has written it, too. */
  void remove(long fingerprint, long commit) {
    int free = slot(nonZero(fingerprint));
    if (commits[free] != commit) {
      return;
    }
    size--;
    if (size == 0 && fingerprints.length > FIRST_SLOTS) {
      fingerprints = new long[FIRST_SLOTS];
      commits = new long[FIRST_SLOTS];
      return;
    }
    // Move up the entries that collided with the removed one, so that look-ups still find them.
    int mask = fingerprints.length - 1;
    for (int at = free + 1 & mask; fingerprints[at] != 0; at = at + 1 & mask) {
      int home = home(fingerprints[at]);
      if ((at - home & mask) >= (at - free & mask)) {
        fingerprints[free] = fingerprints[at];
        commits[free] = commits[at];
        free = at;
      }
    }
    fingerprints[free] = 0;
    commits[free] = 0;
  }

  private void resize(int slots) {
    long[] oldFingerprints = fingerprints;
    long[] oldCommits = commits;
    long[] moreCommits = new long[slots]; // allocated before any change, in case memory runs out
    fingerprints = new long[slots];
    commits = moreCommits;
    for (int i = 0; i < oldFingerprints.length; i++) {
      if (oldFingerprints[i] != 0) {
        int slot = slot(oldFingerprints[i]);
        fingerprints[slot] = oldFingerprints[i];
        commits[slot] = oldCommits[i];
      }
    }
  }

  private static long nonZero(long fingerprint) {
    return fingerprint == 0 ? ZERO : fingerprint;
  }

  private int home(long key) {
    return (int) (key ^ key >>> 32) & fingerprints.length - 1;
  }

  /** Returns the slot that contains the key, or the free one where it belongs. */
  private int slot(long key) {
    int mask = fingerprints.length - 1;
    int slot = home(key);
    while (fingerprints[slot] != 0 && fingerprints[slot] != key) {
      slot = slot + 1 & mask;
    }
    return slot;
  }
}
