package io.defradb.replication.gate.changes;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.replication.LoggedCollection;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Reads new log entries once for all waiting requests, and wakes the requests that they may
 * concern. Requests with equal filters share one test of each document. It wakes at least the
 * requests to which {@link ListedCollection} would list an entry. For one thread at a time.
 */
record WaitScan(PageReader reader) {
  private static final int ENTRIES_MAX = 10_000;

  /** Examines some entries, and returns whether more are left. */
  boolean run(List<LogWait> waits) {
    try (Transaction transaction = reader.database().begin(true)) {
      long generation = transaction.catalog().generation();
      long newest = transaction.log().newestSeq();
      long from = newest;
      for (LogWait wait : waits) {
        if (wait.interest.generation() != generation) {
          wait.wake();
        } else if (!wait.interest.filters().isEmpty()) {
          from = Math.min(from, wait.seq);
        }
      }
      long end = Math.min(newest, from + ENTRIES_MAX);
      scan(transaction, waits, from, end);
      waits.forEach(wait -> wait.seq = Math.max(wait.seq, end));
      return end < newest;
    }
  }

  private void scan(Transaction transaction, List<LogWait> waits, long from, long end) {
    Map<String, Map<List<String>, List<LogWait>>> groups = new HashMap<>();
    try (LogReader.Entries entries = transaction.log().after(from)) {
      for (LogEntry entry = entries.next();
          entry != null && entry.seq() <= end;
          entry = entries.next()) {
        String id = LoggedCollection.id(transaction, entry);
        Map<List<String>, List<LogWait>> group =
            groups.computeIfAbsent(id, any -> group(waits, id));
        CollectionVersion collection = transaction.catalog().activeById(id).orElse(null);
        if (collection != null && !group.isEmpty()) {
          wake(group, entry, collection, transaction);
        }
      }
    }
  }

  /** Returns the requests that list a collection, by their filters. */
  private static Map<List<String>, List<LogWait>> group(List<LogWait> waits, String collectionId) {
    Map<List<String>, List<LogWait>> group = new LinkedHashMap<>();
    for (LogWait wait : waits) {
      List<String> filters = wait.interest.filters().get(collectionId);
      if (filters != null && !wait.result.isDone()) {
        group.computeIfAbsent(filters, any -> new ArrayList<>()).add(wait);
      }
    }
    return group;
  }

  private void wake(
      Map<List<String>, List<LogWait>> group,
      LogEntry entry,
      CollectionVersion collection,
      Transaction transaction) {
    Predicate<List<String>> isConcerned =
        group.size() == 1 && group.containsKey(List.of())
            ? noFilters -> true
            : concerned(entry, collection, transaction);
    for (var all = group.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<List<String>, List<LogWait>> next = all.next();
      if (isConcerned.test(next.getKey())) {
        for (LogWait wait : next.getValue()) {
          if (wait.seq < entry.seq()
              && !wait.interest.omitted().contains(entry, collection, transaction)) {
            wait.result.complete(entry.seq() - 1);
          }
        }
        next.getValue().removeIf(wait -> wait.result.isDone());
        if (next.getValue().isEmpty()) {
          all.remove();
        }
      }
    }
  }

  /**
   * Returns a test of filters: whether the entry's document matches, or may have matched before.
   */
  private Predicate<List<String>> concerned(
      LogEntry entry, CollectionVersion collection, Transaction transaction) {
    DocId docId = entry.docId();
    var document =
        docId == null || entry.kind() != LogEntry.Kind.DOCUMENT || entry.op() == LogEntry.Op.DELETE
            ? null
            : transaction.documents(Principal.NODE).get(collection, docId, true).orElse(null);
    if (document == null) {
      return filters -> true;
    }
    List<String> changed = entry.op() == LogEntry.Op.UPDATE ? entry.fields() : List.of();
    return filters -> {
      boolean matches = true;
      for (String json : filters) {
        if (changed.stream().anyMatch(json::contains)) {
          return true;
        }
        matches =
            matches
                && reader
                    .views()
                    .scopes()
                    .test(collection, json, transaction.catalog())
                    .orElseThrow()
                    .predicate()
                    .test(name -> document.value(collection.indexOf(name)));
      }
      return matches;
    };
  }
}
