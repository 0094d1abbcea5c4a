package io.defradb.replication.protocol.push;

import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.PendingCommit;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Selects the next commits to retry among those that cannot be merged for lack of blocks or
 * encryption keys, in round-robin order so that none is starved. Commits that wait for keys and
 * those that wait for blocks are selected separately. Thread-safe; reads the store.
 */
final class RetryRoundRobin {
  /** Maximum number of commits of one kind per round. */
  static final int LENGTH = 64;

  private final MergeQueue merges;
  private final Map<PendingCommit.Reason, PendingCommit> last =
      new EnumMap<>(PendingCommit.Reason.class);

  RetryRoundRobin(MergeQueue merges) {
    this.merges = merges;
  }

  /** Returns the next commits of one kind, at most {@code max}. */
  synchronized List<PendingCommit> next(PendingCommit.Reason reason, int max) {
    List<PendingCommit> next = merges.pending().list(reason, last.get(reason), max);
    if (next.isEmpty() && last.remove(reason) != null) {
      next = merges.pending().list(reason, null, max);
    }
    if (!next.isEmpty()) {
      last.put(reason, next.getLast());
    }
    return next;
  }
}
