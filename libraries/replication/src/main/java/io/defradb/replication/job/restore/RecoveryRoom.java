package io.defradb.replication.job.restore;

import io.defradb.db.Transaction;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.retention.Capacity;
import io.defradb.db.retention.marker.HistoryCut;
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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Limits one pass of a recovery to what the size limits hold. Of many lost documents, only the
 * newest return, and the others count as evicted, which they would be without the restore. Of a
 * document that changes often, the last commit returns first, so that a summary can replace its
 * long history. Used by one step at a time; its methods read the store.
 */
final class RecoveryRoom {
  private static final int BUSY_MAX = 256;

  private final CommitReturn commitReturn;
  private final PeerId peer;
  private final Function<Bytes, CompletionStage<SentPage>> pages;
  private final Capacity capacity;
  private final Map<CollectionVersion, Optional<Newest>> counted = new HashMap<>();
  private boolean hasCounted;

  /** The last listed commits of the documents that two successive pages have named. */
  private final Map<DocId, SentCommit> lastOfBusy = new LinkedHashMap<>();

  /** The documents of the page that was counted last. */
  private Set<DocId> previous = Set.of();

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

  /** Returns whether any collection has a size limit. */
  boolean isLimited() {
    return commitReturn.database().read(it -> it.catalog().active()).stream()
        .anyMatch(capacity::isLimited);
  }

  /**
   * Returns the page after a position. Before the first page with lost commits of a limited
   * collection, it reads the rest of the list to count them.
   */
  CompletionStage<SentPage> page(Bytes after) {
    return pages
        .apply(after)
        .thenComposeAsync(
            page -> {
              if (hasCounted || !add(page)) {
                return CompletableFuture.completedFuture(withoutSummarized(page));
              }
              hasCounted = true;
              return countAfter(page, after)
                  .thenComposeAsync(
                      done -> commitReturn.fetch(peer, List.copyOf(lastOfBusy.values())),
                      commitReturn.workers())
                  .thenApplyAsync(hasAll -> withoutSummarized(page), commitReturn.workers());
            },
            commitReturn.workers());
  }

  /** Leaves out the commits that the summary of a later commit includes. */
  private SentPage withoutSummarized(SentPage page) {
    try (Transaction transaction = commitReturn.database().begin(true)) {
      return new SentPage(
          page.position(),
          page.isMore(),
          page.commits().stream().filter(it -> !isSummarized(it, transaction)).toList(),
          page.relayed(),
          page.predecessors(),
          page.scope());
    }
  }

  private boolean isSummarized(SentCommit commit, Transaction transaction) {
    DocId docId = commit.docId();
    SentCommit last = lastOfBusy.get(docId);
    if (docId == null || last == null || last.equals(commit)) {
      return false;
    }
    HistoryCut cut = transaction.markers().of(commit.collectionId(), docId).cut();
    return cut != null && cut.isSummarized() && transaction.merger().isApplied(last.cid());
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

  /** Counts the lost commits of a page, and returns whether any has a size limit. */
  private boolean add(SentPage page) {
    Set<DocId> listed = new HashSet<>();
    for (SentCommit commit : commitReturn.wanted(page)) {
      DocId docId = commit.docId();
      if (isWrittenHere(commit) || lastOfBusy.replace(docId, commit) != null) {
        continue;
      }
      CollectionVersion collection =
          commitReturn.database().read(it -> collectionIfLost(commit, it)).orElse(null);
      if (docId == null || collection == null) {
        continue;
      }
      Newest newest = counted.computeIfAbsent(collection, this::newest).orElse(null);
      if (newest == null) {
        continue;
      }
      listed.add(docId);
      if (previous.contains(docId) && lastOfBusy.size() < BUSY_MAX) {
        lastOfBusy.put(docId, commit);
      } else if (commitReturn.database().read(it -> mayBeLeftOut(collection, docId, it))) {
        newest.add(commit.cid());
      }
    }
    previous = listed;
    return !listed.isEmpty();
  }

  /** A write since the restore does not follow the lost commits, so it stands for none of them. */
  private boolean isWrittenHere(SentCommit commit) {
    return commitReturn
        .database()
        .read(it -> it.commits().entry(commit.cid()))
        .filter(OwnCommits::isOwn)
        .isPresent();
  }

  private Optional<Newest> newest(CollectionVersion collection) {
    return capacity.documents(collection).stream().mapToObj(Newest::new).findAny();
  }

  private static Optional<CollectionVersion> collectionIfLost(
      SentCommit commit, Transaction transaction) {
    return transaction
        .catalog()
        .activeById(commit.collectionId())
        .filter(_ -> transaction.commits().entry(commit.cid()).isEmpty());
  }

  private static boolean mayBeLeftOut(
      CollectionVersion collection, DocId docId, Transaction transaction) {
    var forgotten = new Forgotten(transaction, collection);
    return !forgotten.areKeysRewritten()
        && switch (forgotten.of(docId)) {
          case NEVER_SEEN, UNKNOWN -> true;
          case STORED, CUT, EVICTED, ERASED -> false;
        };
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
