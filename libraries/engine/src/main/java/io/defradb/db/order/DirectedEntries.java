package io.defradb.db.order;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over entries with a direction for each component. Entries that are equal up to a change
 * of direction form a block. A small block is sorted in memory, and a large block is read from its
 * other end. Not thread-safe.
 */
final class DirectedEntries {
  private static final int BLOCK_MAX = 64;

  private final OrderDefinition definition;
  private final List<SortedEntries> lists;
  private final byte[] from;
  private final byte[] to;
  private final int first;
  private final List<Boolean> descending;

  /** The position in {@code descending} of the first change of direction; -1 = none. */
  private final int turn;

  private MergedEntries entries;
  private byte @Nullable [] ahead;
  private Iterator<byte[]> smallBlock = Collections.emptyIterator();
  private @Nullable DirectedEntries largeBlock;

  /**
   * Opens a range.
   *
   * @param first the component to which the first direction applies; earlier ones are constant
   */
  DirectedEntries(
      OrderDefinition definition,
      List<SortedEntries> lists,
      byte[] from,
      byte[] to,
      int first,
      List<Boolean> descending) {
    this.definition = definition;
    this.lists = lists;
    this.from = from;
    this.to = to;
    this.first = first;
    this.descending = descending;
    this.turn = descending.indexOf(!descending.getFirst());
    this.entries = new MergedEntries(lists, from, to, descending.getFirst());
  }

  /** Returns the next entry, or {@code null} at the end. */
  byte @Nullable [] next() {
    if (turn < 0) {
      return entries.next();
    }
    byte[] entry = nextOfBlock();
    return entry == null && openBlock() ? nextOfBlock() : entry;
  }

  private byte @Nullable [] nextOfBlock() {
    if (largeBlock != null) {
      return largeBlock.next();
    }
    return smallBlock.hasNext() ? smallBlock.next() : null;
  }

  private boolean openBlock() {
    byte[] entry = ahead == null ? entries.next() : ahead;
    if (entry == null) {
      return false;
    }
    byte[] prefix = Arrays.copyOf(entry, definition.length(entry, first + turn));
    List<byte[]> block = new ArrayList<>();
    for (; entry != null && Entries.startsWith(entry, prefix); entry = entries.next()) {
      if (block.size() == BLOCK_MAX) {
        openLargeBlock(prefix);
        return true;
      }
      block.add(entry);
    }
    block.sort(this::compare);
    smallBlock = block.iterator();
    largeBlock = null;
    ahead = entry;
    return true;
  }

  private void openLargeBlock(byte[] prefix) {
    byte[] end = Entries.after(prefix);
    largeBlock =
        new DirectedEntries(
            definition,
            lists,
            prefix,
            end,
            first + turn,
            descending.subList(turn, descending.size()));
    entries =
        descending.get(0)
            ? new MergedEntries(lists, from, prefix, true)
            : new MergedEntries(lists, end, to, false);
    ahead = null;
  }

  private int compare(byte[] a, byte[] b) {
    for (int i = turn; i < descending.size(); i++) {
      int count = first + i + 1;
      int order =
          Arrays.compareUnsigned(
              a, 0, definition.length(a, count), b, 0, definition.length(b, count));
      if (order != 0) {
        return descending.get(i) ? -order : order;
      }
    }
    return 0;
  }
}
