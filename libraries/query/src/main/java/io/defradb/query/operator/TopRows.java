package io.defradb.query.operator;

import io.defradb.query.plan.PlanNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/** Keeps the first entries of an order, and counts their memory until it is closed. */
final class TopRows implements AutoCloseable {
  private final RowComparator order;
  private final long count;
  private final MemoryBudget budget;
  private final Queue<RowComparator.Entry> entries;

  /** Keeps all entries if {@code count} is {@code Long.MAX_VALUE}. */
  TopRows(RowComparator order, long count, MemoryBudget budget) {
    this.order = order;
    this.count = count;
    this.budget = budget;
    this.entries =
        count == Long.MAX_VALUE ? new ArrayDeque<>(1) : new PriorityQueue<>(1, order.reversed());
  }

  /** Keeps the rows that a sort needs. */
  static TopRows of(PlanNode.Sort sort, RowComparator order, MemoryBudget budget) {
    return new TopRows(order, sort.rowsWanted() > 0 ? sort.rowsWanted() : Long.MAX_VALUE, budget);
  }

  void add(RowComparator.Entry entry) {
    if (entries.size() == count) {
      if (count == 0 || order.compare(entry, entries.element()) >= 0) {
        return;
      }
      release(entries.remove());
    }
    entries.add(entry);
    budget.take(entry.row.hold() + entry.keyBytes());
  }

  List<RowComparator.Entry> sorted() {
    var sorted = new ArrayList<>(entries);
    sorted.sort(order);
    return sorted;
  }

  private void release(RowComparator.Entry entry) {
    budget.giveBack(entry.row.release() + entry.keyBytes());
  }

  @Override
  public void close() {
    entries.forEach(this::release);
    entries.clear();
  }
}
