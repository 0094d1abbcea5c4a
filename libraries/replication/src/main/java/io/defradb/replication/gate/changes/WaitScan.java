package io.defradb.replication.gate.changes;

import io.defradb.acp.Principal;
import io.defradb.db.Slice;
import io.defradb.db.Slices;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.replication.LoggedCollection;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads new log entries once for all waiting requests, and wakes the requests that they may
 * concern. A request is tested only against the entries of its partitions. It wakes at least the
 * requests to which {@link ListedCollection} would list an entry. For one thread at a time.
 */
final class WaitScan {
  private static final int ENTRIES_MAX = 2_000;

  private final PageReader reader;

  /** The documents of the current scan, each of which many filters may test. */
  private final Map<Long, Optional<StoredDocument>> documents = new HashMap<>();

  WaitScan(PageReader reader) {
    this.reader = reader;
  }

  /** Examines some entries, and returns whether more are left. */
  boolean run(List<LogWait> waits) {
    try (Transaction transaction = reader.database().begin(true)) {
      long generation = transaction.catalog().generation();
      long newest = transaction.log().newestSeq();
      long from = newest;
      for (LogWait wait : waits) {
        if (wait.interest.generation() != generation) {
          wait.wake();
        } else if (!wait.interest.followed().isEmpty()) {
          from = Math.min(from, wait.seq);
        }
      }
      long end = Math.min(newest, from + ENTRIES_MAX);
      Slices.Changes changes = transaction.slices().changes(from, end);
      for (LogWait wait : waits) {
        long first =
            wait.seq < end && !wait.result.isDone()
                ? firstConcerning(wait, changes, transaction)
                : Long.MAX_VALUE;
        if (first <= end) {
          wait.result.complete(first - 1);
        } else {
          wait.seq = Math.max(wait.seq, end);
        }
      }
      return end < newest;
    } finally {
      documents.clear();
    }
  }

  private long firstConcerning(LogWait wait, Slices.Changes changes, Transaction transaction) {
    long first = Long.MAX_VALUE;
    for (Poll.Followed followed : wait.interest.followed()) {
      CollectionVersion collection = followed.collection();
      for (Slice slice : followed.slices()) {
        for (LogEntry entry : changes.of(slice)) {
          if (entry.seq() >= first) {
            break;
          }
          if (entry.seq() > wait.seq
              && LoggedCollection.id(transaction, entry).equals(collection.collectionId())
              && !wait.interest.omitted().contains(entry, collection, transaction)
              && concerns(entry, changes.isCreation(entry), followed, transaction)) {
            first = entry.seq();
          }
        }
      }
    }
    return first;
  }

  /** Returns whether the entry's document matches the filters, or may have matched before. */
  private boolean concerns(
      LogEntry entry, boolean isCreation, Poll.Followed followed, Transaction transaction) {
    DocId docId = entry.docId();
    if (docId == null
        || entry.kind() != LogEntry.Kind.DOCUMENT
        || entry.op() == LogEntry.Op.DELETE) {
      return true;
    }
    boolean mayHaveLeft =
        !(isCreation
                && (entry.op() == LogEntry.Op.CREATE || followed.collection().identity().hasKey()))
            && followed.filters().stream()
                .anyMatch(json -> entry.fields().stream().anyMatch(json::contains));
    if (mayHaveLeft || followed.filters().isEmpty()) {
      return true;
    }
    CollectionVersion collection = followed.collection();
    return documents
        .computeIfAbsent(
            entry.seq(), _ -> transaction.documents(Principal.NODE).get(collection, docId, true))
        .map(document ->
            followed.filters().stream()
                .allMatch(json ->
                    reader
                        .views()
                        .scopes()
                        .test(collection, json, transaction.catalog())
                        .orElseThrow()
                        .matches(collection, document)))
        .orElse(true);
  }
}
