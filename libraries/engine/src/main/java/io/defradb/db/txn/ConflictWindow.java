package io.defradb.db.txn;

import io.defradb.db.overlay.LongSet;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Detects conflicts for optimistic concurrency control by comparing the keys that a transaction has
 * read with those that recently committed transactions wrote. It stores the written keys as
 * fingerprints. A transaction that began before the oldest stored commit cannot be checked and
 * counts as conflicting. The caller synchronizes access.
 */
final class ConflictWindow {
  /**
   * Commits with at least this many fingerprints are stored as sorted arrays instead of in the hash
   * table.
   */
  private static final int LARGE_FROM = 100_000;

  /** Number of sorted fingerprints that use as much memory as one in the hash table. */
  private static final int SEARCHED_PER_HASHED = 4;

  /**
   * A recent commit.
   *
   * @param written sorted fingerprints of the written keys
   */
  private record Past(long number, long[] written) {
    boolean isLarge() {
      return written.length >= LARGE_FROM;
    }

    int weight() {
      return isLarge() ? written.length / SEARCHED_PER_HASHED : written.length;
    }

    boolean hasWritten(long fingerprint) {
      return Arrays.binarySearch(written, fingerprint) >= 0;
    }
  }

  private final int fingerprintsMax;
  private final LatestWrites latest = new LatestWrites();
  private final Deque<Past> past = new ArrayDeque<>();
  private final Deque<Past> large = new ArrayDeque<>();
  private long weight;
  private long forgottenUpTo;

  ConflictWindow(int fingerprintsMax) {
    this.fingerprintsMax = fingerprintsMax;
  }

  /**
   * Returns whether a later commit wrote one of the keys read.
   *
   * @param began number of the last commit that the transaction saw
   */
  boolean hasConflict(long began, LongSet reads) {
    if (began < forgottenUpTo) {
      return true;
    }
    for (Past commit : large) {
      if (commit.number > began && reads.isAny(commit::hasWritten)) {
        return true;
      }
    }
    return reads.isAny(fingerprint -> latest.get(fingerprint) > began);
  }

  /**
   * Adds a stored commit.
   *
   * @param written sorted fingerprints of the written keys
   */
  void add(long number, long[] written) {
    var commit = new Past(number, written);
    past.add(commit);
    weight += commit.weight();
    if (commit.isLarge()) {
      large.add(commit);
    } else {
      for (long fingerprint : written) {
        latest.put(fingerprint, number);
      }
    }
  }

  /**
   * Removes the commits that no open transaction can conflict with, and further ones while the size
   * limit is exceeded.
   */
  void prune(long oldestBegan) {
    while (!past.isEmpty() && (past.getFirst().number <= oldestBegan || weight > fingerprintsMax)) {
      Past first = past.removeFirst();
      forgottenUpTo = Math.max(forgottenUpTo, first.number);
      forget(first);
    }
  }

  private void forget(Past commit) {
    weight -= commit.weight();
    if (commit.isLarge()) {
      large.remove(commit);
      return;
    }
    for (long fingerprint : commit.written) {
      latest.remove(fingerprint, commit.number);
    }
  }
}
