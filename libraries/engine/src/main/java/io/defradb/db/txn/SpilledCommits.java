package io.defradb.db.txn;

import io.defradb.db.apply.Commit;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.location.SpilledBlock;
import io.defradb.db.log.LogKeys;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.overlay.SpilledWrites;
import io.defradb.storage.KeyValueStore;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Moves the change log entries and commit blocks of a transaction that is too large for memory to
 * temporary storage on disk. They are stored with its other writes in the same form as in the
 * store, so that the transaction reads its own blocks like stored ones. Until the transaction
 * commits, they have provisional sequence numbers above all final ones. The commits of each spill
 * are consecutive in the log and count as one transaction there, which limits the memory of readers
 * that process whole transactions. Not thread-safe.
 */
final class SpilledCommits {
  /**
   * Maximum number of log entries that others can write while the files of a large transaction are
   * written.
   */
  private static final int MOVABLE_MAX = (1 << 13) - 1;

  private long count;
  private int movable;

  long count() {
    return count;
  }

  /** Returns how many of the last commits are {@linkplain SequenceRenumbering movable}. */
  int movable() {
    return movable;
  }

  /** Moves all commits and writes of a transaction from memory to disk. */
  void spill(StoreTransaction transaction, KeyValueStore store) {
    spill(transaction, store, 0);
  }

  /** Spills the remaining commits and writes before the transaction commits. */
  void spillRest(StoreTransaction transaction, KeyValueStore store) {
    movable = movable(transaction);
    spill(transaction, store, movable);
  }

  /**
   * Returns how many of the last commits are movable. Commits can be reordered if each changes a
   * different document, which no earlier commit of the transaction has changed.
   */
  private static int movable(StoreTransaction transaction) {
    List<Commit> commits = transaction.ownCommits().all();
    SpilledWrites spilled = transaction.overlay().spilled();
    Set<ByteBuffer> documents = new HashSet<>();
    for (Commit commit : commits) {
      byte[] key = commit.stateKey();
      if (key == null
          || commit.isCoveredByNext()
          || !documents.add(ByteBuffer.wrap(key))
          || spilled != null && spilled.isChanged(ColumnFamilies.STATE, key)) {
        return 0;
      }
    }
    return Math.min(Integer.highestOneBit(commits.size() + 1) - 1, MOVABLE_MAX);
  }

  private void spill(StoreTransaction transaction, KeyValueStore store, int movableNow) {
    List<Commit> commits = transaction.ownCommits().all();
    long first = LogKeys.PROVISIONAL + count;
    int fixed = commits.size() - movableNow;
    Overlay overlay = transaction.overlay();
    EncodedTransaction.putSeqs(commits, overlay.writes().get(ColumnFamilies.STATE), first);
    overlay.spill(
        store,
        to -> {
          add(commits.subList(0, fixed), first, overlay, to);
          int from = fixed;
          for (int size = SequenceRenumbering.largestGroup(movableNow); size > 0; size /= 2) {
            add(commits.subList(from, from + size), first + from, overlay, to);
            from += size;
          }
        });
    count += commits.size();
    transaction.ownCommits().removeFrom(0);
  }

  /** Adds a group of commits, which forms one transaction in the log. */
  private static void add(List<Commit> commits, long first, Overlay overlay, SpilledWrites to) {
    var encoded = new EncodedCommits(commits);
    encoded.addTo(to::add, first);
    encoded.forEachBlock(
        first,
        (cid, seq, frame) -> new SpilledBlock(cid, seq, frame).addTo(to, overlay.snapshot()));
  }
}
