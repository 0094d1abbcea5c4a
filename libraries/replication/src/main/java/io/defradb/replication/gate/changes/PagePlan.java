package io.defradb.replication.gate.changes;

import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogCursor;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.changes.PullPosition.Progress;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.pacing.FlowGroup;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Fills one page, a group of collections at a time, and tracks the progress of each collection. Not
 * thread-safe.
 */
final class PagePlan {
  /**
   * Each collection gets a page of its existing documents, and then the collection that has come
   * furthest. DocIDs are hashes, so a site's few settings do not wait for its many readings.
   */
  private static final Comparator<Progress> SMALLEST_FIRST =
      Comparator.comparing((Progress it) -> !ChainHeads.COLLECTION.equals(it.next()))
          .thenComparing(
              it -> Objects.requireNonNullElse(it.next(), ChainHeads.COLLECTION),
              Comparator.reverseOrder());

  private final Transaction transaction;
  private final PageSelection selection;
  private final Map<String, Progress> progress;
  private final OwnCommits omitted;
  private final PageBudget budget = new PageBudget();
  private Duration pause = Duration.ZERO;
  private boolean isMoreReady;

  /** Creates a plan that advances {@code progress}, whose keys are the IDs of the collections. */
  PagePlan(
      Transaction transaction,
      PageSelection selection,
      Map<String, Progress> progress,
      OwnCommits omitted) {
    this.transaction = transaction;
    this.selection = selection;
    this.progress = progress;
    this.omitted = omitted;
  }

  /**
   * Lists as much of a group as its rate limit and the page allow, and returns the heads listed.
   */
  int add(FlowGroup group) {
    boolean isWaiting = !group.delay().isZero();
    budget.beginGroup(isWaiting ? 0 : group.changesMax());
    progress.entrySet().stream()
        .filter(it -> group.collectionIds().contains(it.getKey()))
        .sorted(Map.Entry.comparingByValue(SMALLEST_FIRST))
        .forEachOrdered(it -> it.setValue(addExisting(it.getKey(), it.getValue())));
    long seq = addChanged(group);
    boolean isMore = seq < transaction.log().newestSeq();
    for (String id : group.collectionIds()) {
      Progress next =
          progress.merge(
              id,
              new Progress(seq, null),
              (old, _) -> new Progress(Math.max(old.seq(), seq), old.next()));
      isMore |= next.next() != null;
    }
    if (isMore && isWaiting && (pause.isZero() || group.delay().compareTo(pause) < 0)) {
      pause = group.delay();
    }
    isMoreReady |= isMore && !isWaiting || budget.countListed() > 0;
    return budget.countListed();
  }

  /** Returns the time for which only rate limits keep the page empty; otherwise zero. */
  Duration pause() {
    return isMoreReady ? Duration.ZERO : pause;
  }

  private Progress addExisting(String id, Progress before) {
    ListedCollection list = selection.list(id);
    DocId from = before.next();
    if (list == null || from == null) {
      return new Progress(before.seq(), null);
    }
    return budget.hasHeads() ? new Progress(before.seq(), list.addExisting(from, budget)) : before;
  }

  /** Returns the sequence number of the last entry that was examined. */
  private long addChanged(FlowGroup group) {
    long seq =
        progress.entrySet().stream()
            .filter(next -> group.collectionIds().contains(next.getKey()))
            .mapToLong(next -> next.getValue().seq())
            .min()
            .orElseThrow();
    List<Slice> slices =
        group.collectionIds().stream()
            .flatMap(id -> Stream.ofNullable(selection.list(id)))
            .flatMap(list -> list.slices().stream())
            .toList();
    try (LogCursor entries = transaction.slices().after(seq, slices)) {
      for (LogEntry entry = entries.next();
          entry != null && budget.tryRead();
          entry = entries.next()) {
        String id = LoggedCollection.id(transaction, entry);
        ListedCollection list = group.collectionIds().contains(id) ? selection.list(id) : null;
        if (list != null && entry.seq() > Objects.requireNonNull(progress.get(id)).seq()) {
          if (!budget.hasHeads()) {
            break;
          }
          list.addChanged(entry, omitted, budget);
        }
        seq = entry.seq();
      }
    }
    return seq;
  }
}
