package io.defradb.db.feed;

import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogEntry.Op;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A change feed entry that combines all changes that one transaction made to the same document. It
 * is described by the last entry; its image before the change is that of the first.
 *
 * @param op the combined effect
 * @param fields names of all changed fields, sorted
 * @param contested the entries with conflicts: changes that met concurrent ones
 */
record FoldedEntry(
    LogEntry first, LogEntry last, Op op, List<String> fields, List<LogEntry> contested) {

  static FoldedEntry of(LogEntry entry) {
    return new FoldedEntry(entry, entry, entry.op(), entry.fields(), contested(entry));
  }

  FoldedEntry followedBy(LogEntry next) {
    var all = new TreeSet<>(fields);
    all.addAll(next.fields());
    List<LogEntry> contests =
        next.conflicts().isEmpty()
            ? contested
            : Stream.concat(contested.stream(), Stream.of(next)).toList();
    return new FoldedEntry(
        first, next, next.op() == Op.DELETE ? Op.DELETE : op, List.copyOf(all), contests);
  }

  /** Omits the conflicts of some fields. Even the winner of a conflict depends on the values. */
  FoldedEntry withoutConflicts(Set<String> hidden) {
    if (hidden.isEmpty() || contested.isEmpty()) {
      return this;
    }
    return new FoldedEntry(
        first,
        last.withoutConflicts(hidden),
        op,
        fields,
        contested.stream()
            .flatMap(entry -> contested(entry.withoutConflicts(hidden)).stream())
            .toList());
  }

  private static List<LogEntry> contested(LogEntry entry) {
    return entry.conflicts().isEmpty() ? List.of() : List.of(entry);
  }
}
