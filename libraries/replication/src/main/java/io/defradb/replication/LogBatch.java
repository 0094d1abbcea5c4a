package io.defradb.replication;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import java.util.List;

/**
 * The part of the log that one run of a background job reads, so that its transaction stays short.
 *
 * @param lastSeq the position after which the next batch begins
 */
public record LogBatch(List<LogEntry> entries, long lastSeq) {
  public static final int ENTRIES_MAX = 10_000;

  /** Reads the entries after a position. */
  public static LogBatch read(Transaction transaction, long afterSeq) {
    try (LogReader.Entries later = transaction.log().after(afterSeq)) {
      List<LogEntry> entries = later.stream().limit(ENTRIES_MAX).toList();
      return new LogBatch(entries, entries.isEmpty() ? afterSeq : entries.getLast().seq());
    }
  }

  /** Returns whether the log may have further entries. */
  public boolean isFull() {
    return entries.size() == ENTRIES_MAX;
  }
}
