package io.defradb.fleet.flow;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.job.replicator.Backlog;
import io.defradb.replication.job.replicator.FilterCompiler;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The documents with changes that a hub has not acknowledged. Above {@value #COUNTED_MAX} their
 * number is estimated, so that the cost of reading it does not grow with the backlog.
 *
 * @param oldest when the oldest change was made, as far as it was examined; {@code null} = none
 */
record BacklogSize(long documents, @Nullable Instant oldest) {
  static final BacklogSize EMPTY = new BacklogSize(0, null);

  private static final int COUNTED_MAX = 10_000;
  private static final int DATED_MAX = 256;
  private static final String ID_PREFIX = "bae-";
  private static final double ID_RANGE = 0x1p32;

  /** Reads the backlog of a hub; {@code null} = the member has never pushed. */
  static BacklogSize read(
      Transaction transaction, @Nullable PeerId hub, FlowPlan plan, FilterCompiler compiler) {
    var backlog = new Backlog(transaction, hub, plan.pushed(), compiler);
    Set<DocId> found = backlog.find(Long.MAX_VALUE, COUNTED_MAX);
    if (found.isEmpty()) {
      return EMPTY;
    }
    PushProgress progress = hub == null ? null : new PushProgress(transaction, hub);
    long cursor = progress == null ? 0 : progress.cursor();
    Instant oldest = oldest(transaction, found, cursor);
    if (found.size() < COUNTED_MAX) {
      return new BacklogSize(found.size(), oldest);
    }
    long existing = 0;
    for (String name : plan.pushed().keySet()) {
      CollectionVersion collection = transaction.catalog().activeByName(name).orElse(null);
      if (collection != null) {
        String last = progress == null ? "" : progress.backfill(collection.collectionId());
        existing += last == null ? 0 : estimateAfter(transaction, backlog, collection, last);
      }
    }
    long changes =
        progress == null || progress.filters().isEmpty()
            ? 0
            : transaction.log().newestSeq() - cursor + progress.countUnconfirmed();
    return new BacklogSize(Math.max(COUNTED_MAX, existing + changes), oldest);
  }

  private static @Nullable Instant oldest(Transaction transaction, Set<DocId> found, long cursor) {
    CommitReader commits = transaction.commits();
    List<Instant> times = new ArrayList<>();
    found.stream()
        .limit(DATED_MAX)
        .flatMap(docId -> commits.compositeHeads(docId).stream().flatMap(List::stream))
        .flatMap(head -> commits.entry(head).stream())
        .forEach(entry -> times.add(entry.time()));
    try (LogReader.Entries entries = transaction.log().after(cursor)) {
      entries.stream()
          .takeWhile(entry -> entry.seq() <= cursor + COUNTED_MAX)
          .filter(entry -> found.contains(entry.docId()))
          .findFirst()
          .ifPresent(entry -> times.add(entry.time()));
    }
    return times.stream().min(Instant::compareTo).orElse(null);
  }

  /** Extrapolates from the next documents, because DocIDs are distributed evenly. */
  private static long estimateAfter(
      Transaction transaction, Backlog backlog, CollectionVersion collection, String last) {
    DocId from = last.isEmpty() ? ChainHeads.COLLECTION : new DocId(last);
    List<DocId> sample = new ArrayList<>();
    transaction
        .commits()
        .scanHeads(
            collection,
            from,
            null,
            (docId, heads) -> sample.add(docId) && sample.size() < COUNTED_MAX);
    long pushed = sample.stream().filter(docId -> backlog.isPushed(collection, docId)).count();
    if (sample.size() < COUNTED_MAX) {
      return pushed;
    }
    long covered = place(sample.get(COUNTED_MAX - 1)) - place(from) + 1;
    return Math.round(pushed * (ID_RANGE - place(from)) / covered);
  }

  private static long place(DocId docId) {
    return Long.parseLong(docId.text(), ID_PREFIX.length(), ID_PREFIX.length() + 8, 16);
  }
}
