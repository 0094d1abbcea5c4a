package io.defradb.db.order;

import io.defradb.db.Slice;
import io.defradb.db.Slices;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** A part of the log in memory, which tags its entries once for each order that a reader needs. */
final class LoadedChanges implements Slices.Changes {
  private final List<LogEntry> entries = new ArrayList<>();
  private final Set<Long> creations = new HashSet<>();
  private final Map<String, Map<Integer, List<LogEntry>>> byOrder = new HashMap<>();
  private final EntryTags tags;
  private final Function<Slice, List<LogOrder.Search>> searches;

  LoadedChanges(
      Transaction transaction,
      long after,
      long end,
      Function<Slice, List<LogOrder.Search>> searches) {
    LogReader log = transaction.log();
    this.tags = new EntryTags(transaction, log);
    this.searches = searches;
    try (LogReader.Entries all = log.after(after)) {
      LogEntry previous = null;
      for (LogEntry entry = all.next(); entry != null && entry.seq() <= end; entry = all.next()) {
        if (EntryTags.isCreation(previous, entry)) {
          creations.add(entry.seq());
        }
        entries.add(entry);
        previous = entry;
      }
    }
  }

  @Override
  public List<LogEntry> all() {
    return entries;
  }

  @Override
  public boolean isCreation(LogEntry entry) {
    return creations.contains(entry.seq());
  }

  @Override
  public List<LogEntry> of(Slice slice) {
    List<LogEntry> fewest = entries;
    for (LogOrder.Search search : searches.apply(slice)) {
      Map<Integer, List<LogEntry>> byTag = byTag(search.order());
      List<LogEntry> found = List.of();
      for (int tag : search.tags()) {
        List<LogEntry> more = byTag.get(tag);
        if (more != null) {
          found =
              found.isEmpty()
                  ? more
                  : Stream.concat(found.stream(), more.stream())
                      .sorted(Comparator.comparingLong(LogEntry::seq))
                      .toList();
        }
      }
      fewest = found.size() < fewest.size() ? found : fewest;
    }
    return fewest;
  }

  Map<Integer, List<LogEntry>> byTag(LogOrder order) {
    return byOrder.computeIfAbsent(
        order.id(),
        _ -> {
          Map<Integer, List<LogEntry>> byTag = new HashMap<>();
          entries.forEach(entry ->
              tags.forEach(
                  order,
                  entry,
                  isCreation(entry),
                  tag -> byTag.computeIfAbsent(tag, absent -> new ArrayList<>(2)).add(entry)));
          return byTag;
        });
  }
}
