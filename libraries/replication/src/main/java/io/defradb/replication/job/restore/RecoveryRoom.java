package io.defradb.replication.job.restore;

import io.defradb.db.Transaction;
import io.defradb.db.retention.Capacity;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.reader.SentCommit;
import io.defradb.replication.gate.reader.SentPage;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Limits one pass of a recovery to the newest lost documents that a size limit holds. The older
 * documents then count as evicted, which they would be without the restore. Keys that may be
 * written again are always fetched, because those writes must follow their heads. Used by one step
 * at a time; its methods read the store.
 */
final class RecoveryRoom {
  private final CommitReturn commitReturn;
  private final PeerId peer;
  private final Function<Bytes, CompletionStage<SentPage>> pages;
  private final Capacity capacity;
  private final Map<CollectionVersion, Optional<Newest>> counted = new HashMap<>();
  private boolean hasCounted;

  /** Remembers where the newest documents of a list begin, in bounded memory. */
  private static final class Newest {
    private static final int MARKS_MAX = 1_000;

    private final long fitting;
    private final long step;
    private final Deque<Cid> marks = new ArrayDeque<>();
    private long count;

    Newest(long fitting) {
      this.fitting = fitting;
      this.step = fitting / MARKS_MAX + 1;
    }

    void add(Cid commit) {
      if (count++ % step == 0) {
        marks.addLast(commit);
        if (marks.size() > fitting / step) {
          marks.removeFirst();
        }
      }
    }

    /** Returns the oldest commit that fits; empty if all fit. */
    Optional<Cid> start() {
      return count > fitting ? Optional.of(marks.getFirst()) : Optional.empty();
    }
  }

  RecoveryRoom(
      CommitReturn commitReturn, PeerId peer, Function<Bytes, CompletionStage<SentPage>> pages) {
    this.commitReturn = commitReturn;
    this.peer = peer;
    this.pages = pages;
    this.capacity = commitReturn.fetcher().returns().retention().capacity();
  }

  /**
   * Returns the page after a position. Before the first page with lost documents of a limited
   * collection, it reads the rest of the list to count them.
   */
  CompletionStage<SentPage> page(Bytes after) {
    return pages
        .apply(after)
        .thenComposeAsync(
            page -> {
              if (hasCounted || !add(page)) {
                return CompletableFuture.completedFuture(page);
              }
              hasCounted = true;
              return countAfter(page, after).thenApply(done -> page);
            },
            commitReturn.workers());
  }

  private CompletionStage<Void> countAfter(SentPage page, Bytes before) {
    if (!page.isMore() || page.position().equals(before)) {
      return skipOldest();
    }
    return pages
        .apply(page.position())
        .thenComposeAsync(
            next -> {
              add(next);
              return countAfter(next, page.position());
            },
            commitReturn.workers());
  }

  /** Counts the lost documents of a page, and returns whether any has a size limit. */
  private boolean add(SentPage page) {
    for (SentCommit commit : commitReturn.wanted(page)) {
      commitReturn
          .database()
          .read(transaction -> collectionIfLost(commit, transaction))
          .flatMap(collection -> counted.computeIfAbsent(collection, this::newest))
          .ifPresent(newest -> newest.add(commit.cid()));
    }
    return counted.values().stream().anyMatch(Optional::isPresent);
  }

  private Optional<Newest> newest(CollectionVersion collection) {
    return capacity.documents(collection).stream().mapToObj(Newest::new).findAny();
  }

  private static Optional<CollectionVersion> collectionIfLost(
      SentCommit commit, Transaction transaction) {
    DocId docId = commit.docId();
    return transaction
        .catalog()
        .activeById(commit.collectionId())
        .filter(collection -> {
          var forgotten = new Forgotten(transaction, collection);
          return docId != null
              && (!collection.identity().hasKey() || forgotten.isWriteOnce())
              && switch (forgotten.of(docId)) {
                case NEVER_SEEN, UNKNOWN -> true;
                case STORED, CUT, EVICTED, ERASED -> false;
              };
        });
  }

  private CompletionStage<Void> skipOldest() {
    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
    for (Map.Entry<CollectionVersion, Optional<Newest>> each : counted.entrySet()) {
      Cid start = each.getValue().flatMap(Newest::start).orElse(null);
      if (start != null) {
        all =
            all.thenCompose(done -> commitReturn.fetcher().skipBefore(peer, each.getKey(), start));
      }
    }
    return all;
  }
}
