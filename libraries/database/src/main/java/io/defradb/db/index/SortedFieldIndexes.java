package io.defradb.db.index;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Answers range queries on indexed numeric and date-time fields from an LRU cache of sorted
 * in-memory indexes. The keys of an encrypted store are not in value order, so the sorted entries
 * are kept in memory. A scan creates them on first use; later calls add what has changed since,
 * according to the log, up to the transaction's snapshot. Limited to {@value #ENTRIES_MAX}
 * documents in total, about 25 MB; the least recently used fields are removed first. Thread-safe.
 */
final class SortedFieldIndexes {
  private static final int ENTRIES_MAX = 500_000;

  /**
   * Number of recent changes that each query checks separately, before they are merged into the
   * order.
   */
  private static final int CHANGES_MAX = 256;

  /** If more than this fraction (1/4) of a collection matches, a scan is faster than look-ups. */
  private static final int SCAN_PART = 4;

  private final Map<SortedFieldIndex.Subject, SortedFieldIndex> orders =
      new LinkedHashMap<>(16, 0.75f, true);
  private final Set<SortedFieldIndex.Subject> tooLarge = new HashSet<>();

  /**
   * Returns all documents whose value can lie between the bounds, both inclusive, by DocID; may
   * include others.
   *
   * @param low null value: no lower bound
   * @param high null value: no upper bound
   * @return {@code null}: scan the collection instead
   */
  @Nullable Collection<DocId> between(
      Overlay overlay, SortedFieldIndex.Subject subject, Value low, Value high) {
    if (!overlay.isReadOnly() || !ValueRank.isFor(subject.kind())) {
      return null;
    }
    var log = new LogReader(overlay.snapshot());
    long now = log.newestSeq();
    SortedFieldIndex order = known(subject);
    if (order == null) {
      order = read(overlay, subject, now);
    }
    if (order == null || order.asOf() > now) {
      return null;
    }
    Set<DocId> changed = changed(log, order.asOf(), now);
    if (changed == null || changed.size() > CHANGES_MAX) {
      order =
          changed == null
              ? read(overlay, subject, now)
              : keep(order.advanced(overlay, changed, now));
      changed = Set.of();
    }
    return order == null ? null : candidates(order, changed, low, high);
  }

  private static @Nullable Collection<DocId> candidates(
      SortedFieldIndex order, Set<DocId> changed, Value low, Value high) {
    long lowest = low.isNull() ? Long.MIN_VALUE : ValueRank.of(order.subject().kind(), low);
    long highest = high.isNull() ? Long.MAX_VALUE : ValueRank.of(order.subject().kind(), high);
    if (order.count(lowest, highest) > order.size() / SCAN_PART) {
      return null;
    }
    Set<DocId> found = new TreeSet<>(changed);
    found.addAll(order.between(lowest, highest));
    return found;
  }

  /**
   * Returns the documents with entries after {@code since}, or {@code null} if there are too many,
   * or the log no longer has them.
   */
  private @Nullable Set<DocId> changed(LogReader log, long since, long now) {
    if (since == now) {
      return Set.of();
    }
    if (now - since > 20L * CHANGES_MAX || log.oldestSeq() > since + 1) {
      return null;
    }
    Set<DocId> changed = new HashSet<>();
    try (LogReader.Entries entries = log.after(since)) {
      for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
        DocId docId = entry.docId();
        if (docId != null) {
          changed.add(docId);
        }
      }
    }
    return changed;
  }

  private @Nullable SortedFieldIndex read(
      Overlay overlay, SortedFieldIndex.Subject subject, long now) {
    synchronized (this) {
      if (tooLarge.contains(subject)) {
        return null;
      }
    }
    SortedFieldIndex order = SortedFieldIndex.read(overlay, subject, now, ENTRIES_MAX);
    if (order == null) {
      synchronized (this) {
        orders.remove(subject);
        tooLarge.add(subject);
      }
      return null;
    }
    return keep(order);
  }

  private synchronized @Nullable SortedFieldIndex known(SortedFieldIndex.Subject subject) {
    return orders.get(subject);
  }

  /**
   * Stores the order if it is the newest of its field, and removes others if the limit is exceeded.
   */
  private synchronized SortedFieldIndex keep(SortedFieldIndex order) {
    orders.merge(order.subject(), order, (a, b) -> a.asOf() > b.asOf() ? a : b);
    List<SortedFieldIndex.Subject> byAge = List.copyOf(orders.keySet());
    long held = orders.values().stream().mapToLong(SortedFieldIndex::size).sum();
    for (SortedFieldIndex.Subject oldest : byAge) {
      if (held <= ENTRIES_MAX || oldest.equals(order.subject())) {
        break;
      }
      SortedFieldIndex forgotten = orders.remove(oldest);
      held -= forgotten == null ? 0 : forgotten.size();
    }
    return order;
  }
}
