package io.defradb.db.order;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a range of several sorted lists. Among equal entries, only that of the newest list
 * counts. Not thread-safe.
 */
final class MergedEntries {
  private final List<Source> sources = new ArrayList<>();
  private final int step;

  private static final class Source {
    private final SortedEntries entries;
    private final long last;
    private long position;
    private byte[] head;

    Source(SortedEntries entries, long first, long last) {
      this.entries = entries;
      this.position = first;
      this.last = last;
      this.head = entries.get(first);
    }
  }

  /**
   * Opens a range.
   *
   * @param lists oldest first
   * @param from inclusive
   * @param to exclusive
   */
  MergedEntries(List<SortedEntries> lists, byte[] from, byte[] to, boolean isDescending) {
    this.step = isDescending ? -1 : 1;
    for (SortedEntries list : lists) {
      long low = list.rank(from);
      long high = list.rank(to) - 1;
      if (low <= high) {
        sources.add(isDescending ? new Source(list, high, low) : new Source(list, low, high));
      }
    }
  }

  /** Returns the next entry that is not removed, or {@code null} at the end. */
  byte @Nullable [] next() {
    byte[] entry = nextOrRemoval();
    while (entry != null && Entries.isRemoval(entry)) {
      entry = nextOrRemoval();
    }
    return entry;
  }

  /** Returns the next entry or removal, or {@code null} at the end. */
  byte @Nullable [] nextOrRemoval() {
    Source first = null;
    for (int i = sources.size() - 1; i >= 0; i--) {
      Source source = sources.get(i);
      int order = first == null ? -1 : step * Entries.compare(source.head, first.head);
      if (order < 0) {
        first = source;
      } else if (order == 0) {
        advance(source);
      }
    }
    if (first == null) {
      return null;
    }
    byte[] entry = first.head;
    advance(first);
    return entry;
  }

  private void advance(Source source) {
    if (source.position == source.last) {
      sources.remove(source);
    } else {
      source.position += step;
      source.head = source.entries.get(source.position);
    }
  }
}
