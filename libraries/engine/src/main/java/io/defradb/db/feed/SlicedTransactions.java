package io.defradb.db.feed;

import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogCursor;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log for a filtered copy, and skips the transactions that concern none of its
 * partitions. Other transactions are read whole, because their entries are folded together.
 */
final class SlicedTransactions implements LogCursor {
  private final LogReader log;
  private final LogCursor relevant;
  private LogReader.Entries entries;
  private @Nullable LogEntry target;
  private long seq;

  private SlicedTransactions(Transaction transaction, long after, List<Slice> slices) {
    this.log = transaction.log();
    this.relevant = transaction.slices().after(after, slices);
    this.entries = log.after(after);
    this.seq = after;
  }

  /** Returns the entries after {@code seq}; all of them unless a filter defines a partition. */
  static LogCursor after(
      long seq,
      Transaction transaction,
      Set<String> collections,
      Map<String, DocumentFilter.Test> tests) {
    List<Slice> slices = new ArrayList<>();
    for (String name : collections) {
      CollectionVersion collection = transaction.catalog().activeByName(name).orElse(null);
      if (collection == null) {
        return transaction.log().after(seq);
      }
      DocumentFilter.Test test = tests.get(name);
      slices.add(new Slice.Partition(collection, test == null ? Map.of() : test.required(), ""));
      slices.add(new Slice.Amended(collection));
    }
    return slices.isEmpty() || tests.values().stream().allMatch(it -> it.required().isEmpty())
        ? transaction.log().after(seq)
        : new SlicedTransactions(transaction, seq, slices);
  }

  @Override
  public @Nullable LogEntry next() {
    LogEntry entry = entries.next();
    if (entry != null && entry.txnId() > seq) {
      while (target == null || target.seq() <= seq) {
        target = Objects.requireNonNull(relevant.next());
      }
      if (target.txnId() > entry.seq()) {
        entries.close();
        entries = log.after(target.txnId() - 1);
        entry = entries.next();
      }
    }
    seq = entry == null ? seq : entry.seq();
    return entry;
  }

  @Override
  public void close() {
    try (relevant) {
      entries.close();
    }
  }
}
