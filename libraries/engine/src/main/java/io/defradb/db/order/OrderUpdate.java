package io.defradb.db.order;

import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds runs to one order and merges them. Queries see nothing of it before {@link #publish}. Not
 * thread-safe.
 */
final class OrderUpdate<T extends Order> {
  /** A run is merged with all newer runs when these are this many times as large. */
  private static final int GROWTH = 3;

  /** All runs are merged when more than one in this many entries is a removal. */
  private static final int ENTRIES_PER_REMOVAL = 16;

  private final RunStore store;
  private final T definition;
  private final Runnable check;
  private final List<Run> published;
  private final List<Run> runs;
  private List<byte[]> buffer = new ArrayList<>();

  /**
   * Begins an update.
   *
   * @param published the runs to continue; empty to replace the order
   * @param check throws to cancel
   */
  OrderUpdate(RunStore store, T definition, List<Run> published, Runnable check) {
    this.store = store;
    this.definition = definition;
    this.published = published;
    this.runs = new ArrayList<>(published);
    this.check = check;
  }

  T definition() {
    return definition;
  }

  /** Buffers an entry unless it is {@code null}, and returns its memory in bytes. */
  int add(byte @Nullable [] entry) {
    if (entry == null) {
      return 0;
    }
    buffer.add(entry);
    return Entries.heapBytes(entry);
  }

  /** Writes the buffer as a run. */
  void flush() {
    Entries.sort(buffer);
    RunWriter writer = store.newRun();
    buffer.forEach(writer::add);
    buffer = new ArrayList<>();
    writer.finish().ifPresent(runs::add);
    int first = firstToMerge();
    if (first < runs.size()) {
      merge(first, _ -> false);
    }
  }

  /** Writes all runs again without some entries. */
  void drop(Predicate<byte[]> isDropped) {
    merge(0, isDropped);
  }

  /** Stores the order as of a log entry. */
  void publish(long seq) {
    flush();
    store.publish(definition.id(), new Manifest(seq, runs));
  }

  /** Deletes the runs that this update has written. */
  void discard() {
    discard(runs);
  }

  private void discard(List<Run> unused) {
    store.discard(unused.stream().filter(run -> !published.contains(run)).toList());
  }

  /** Keeps the number of runs logarithmic, and all runs below twice the size of the oldest. */
  private int firstToMerge() {
    int first = runs.size();
    long newer = 0;
    long removals = 0;
    for (int i = runs.size() - 1; i >= 0; i--) {
      Run run = runs.get(i);
      if (newer >= run.size() * (i == 0 ? 1 : GROWTH)) {
        first = i;
      }
      newer += run.size();
      removals += run.removals();
    }
    return removals * ENTRIES_PER_REMOVAL > newer ? 0 : first;
  }

  private void merge(int first, Predicate<byte[]> isDropped) {
    List<Run> merged = runs.subList(first, runs.size());
    RunWriter writer = store.newRun();
    try (Snapshot snapshot = store.snapshot()) {
      List<SortedEntries> lists = new ArrayList<>();
      merged.forEach(run -> lists.add(new RunReader(snapshot, run, PageCache.NONE, check)));
      var entries = new MergedEntries(lists, Entries.EMPTY, Entries.after(Entries.EMPTY), false);
      for (byte[] entry = entries.nextOrRemoval(); entry != null; entry = entries.nextOrRemoval()) {
        if ((first > 0 || !Entries.isRemoval(entry)) && !isDropped.test(entry)) {
          writer.add(entry);
        }
      }
    }
    discard(merged);
    merged.clear();
    writer.finish().ifPresent(runs::add);
  }
}
