package io.defradb.replication.gate.changes;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogReader;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.gate.changes.PullPage.Start;
import io.defradb.replication.gate.changes.PullPosition.Progress;
import io.defradb.replication.gate.digest.ChainHeads;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * Where a page begins: at the client's position, at a checkpoint that its position at another hub
 * has passed, or before the existing documents.
 *
 * @param progress for each requested collection
 */
record PageStart(Start kind, List<Progress> progress) {
  static PageStart of(
      Transaction transaction,
      PageSelection selection,
      List<String> ids,
      Bytes after,
      List<Bytes> elsewhere,
      Instant now) {
    LogReader log = transaction.log();
    PullPosition own = PullPosition.decode(after);
    long seq = own == null ? 0 : LogPosition.seq(own.log(), log);
    if (own != null && seq == 0 && !own.log().isEmpty()) {
      return anew(Start.NEW_LOG, ids, selection, log, now);
    }
    if (own != null && !own.selection().equals(selection.hash())) {
      return anew(Start.NEW_SELECTION, ids, selection, log, now);
    }
    PageStart best =
        own == null ? null : new PageStart(Start.RESUMED, own.progress(ids.size(), seq));
    List<Checkpoints> hubs = elsewhere.isEmpty() ? List.of() : Checkpoints.read(transaction);
    for (Bytes encoded : elsewhere) {
      PullPosition other = PullPosition.decode(encoded);
      if (other == null
          || !other.selection().equals(selection.hash())
          || other.collection() < ids.size()) {
        continue;
      }
      for (Checkpoints checkpoints : hubs) {
        long covered = checkpoints.covered(other, transaction);
        PageStart moved =
            at(
                covered,
                ids,
                id -> selection.list(id) == null || checkpoints.collectionIds().contains(id));
        if (covered > seq && (own == null || moved.kind == Start.RESUMED)) {
          best = moved;
          seq = covered;
        }
      }
    }
    return best == null ? anew(Start.NEW_SELECTION, ids, selection, log, now) : best;
  }

  private static PageStart anew(
      Start kind, List<String> ids, PageSelection selection, LogReader log, Instant now) {
    return new PageStart(
        kind,
        ids.stream()
            .map(id -> {
              ListedCollection list = selection.list(id);
              return list == null ? Progress.beforeExisting(log.newestSeq()) : list.begin(now);
            })
            .toList());
  }

  /**
   * Begins after an entry, and with the existing documents of the collections that are not covered.
   */
  private static PageStart at(long seq, List<String> ids, Predicate<String> isCovered) {
    return new PageStart(
        ids.stream().allMatch(isCovered) ? Start.RESUMED : Start.NEW_SELECTION,
        ids.stream()
            .map(id -> new Progress(seq, isCovered.test(id) ? null : ChainHeads.COLLECTION))
            .toList());
  }
}
