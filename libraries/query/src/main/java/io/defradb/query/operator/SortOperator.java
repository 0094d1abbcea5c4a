package io.defradb.query.operator;

import io.defradb.db.Transaction;
import io.defradb.document.Value;
import io.defradb.query.filter.ValueOrder;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that sorts its input rows with a stable in-memory sort. It does so on the
 * first call of {@code next}. If the plan needs only the first rows, it stores no more than these,
 * in a heap.
 */
final class SortOperator implements Operator {
  private final Operator source;
  private final PlanNode.Sort plan;
  private final Evaluator evaluator;
  private final MemoryBudget budget;
  private final Transaction transaction;
  private @Nullable Iterator<Entry> sorted;
  private long held;

  SortOperator(Operator source, PlanNode.Sort plan, ExecutionContext executionContext) {
    this.source = source;
    this.plan = plan;
    this.evaluator = executionContext.evaluator();
    this.budget = executionContext.budget();
    this.transaction = executionContext.transaction();
  }

  @Override
  public @Nullable Row next() {
    if (sorted == null) {
      sorted = (plan.rowsWanted() > 0 ? first(plan.rowsWanted()) : all()).iterator();
    }
    return sorted.hasNext() ? sorted.next().row : null;
  }

  private List<Entry> all() {
    var entries = new ArrayList<Entry>();
    for (Row row = source.next(); row != null; row = source.next()) {
      Entry entry = entry(row, entries.size());
      reserve(entry);
      entries.add(entry);
    }
    entries.sort(this::compare);
    return entries;
  }

  private List<Entry> first(long count) {
    var heap = new PriorityQueue<Entry>((a, b) -> compare(b, a));
    long position = 0;
    for (Row row = source.next(); row != null; row = source.next()) {
      Entry entry = entry(row, position++);
      if (heap.size() < count) {
        reserve(entry);
        heap.add(entry);
      } else if (compare(entry, heap.element()) < 0) {
        release(heap.remove());
        reserve(entry);
        heap.add(entry);
      }
    }
    var entries = new ArrayList<>(heap);
    entries.sort(this::compare);
    return entries;
  }

  private void reserve(Entry entry) {
    long bytes = heldBytes(entry);
    held += bytes;
    budget.take(bytes);
  }

  private void release(Entry entry) {
    long bytes = heldBytes(entry);
    held -= bytes;
    budget.giveBack(bytes);
  }

  /** Returns the memory of a row and its keys, because string keys are copies. */
  private static long heldBytes(Entry entry) {
    long bytes = entry.row.heldBytes();
    for (Value key : entry.keys) {
      bytes += key instanceof Value.Text text ? text.value().length() : 0;
    }
    return bytes;
  }

  private Entry entry(Row row, long position) {
    var keys = new Value[plan.keys().size()];
    for (int i = 0; i < keys.length; i++) {
      Expression key = plan.keys().get(i).expression();
      keys[i] = ValueOrder.of(key.valueKind()).key(evaluator.evaluate(key, row));
    }
    return new Entry(row, keys, position);
  }

  private int compare(Entry a, Entry b) {
    transaction.check();
    for (int i = 0; i < a.keys.length; i++) {
      PlanNode.SortKey key = plan.keys().get(i);
      int order =
          areListsOrObjects(a.keys[i], b.keys[i])
              ? 0
              : ValueOrder.of(key.expression().valueKind()).ofKeys().compare(a.keys[i], b.keys[i]);
      if (order != 0) {
        return key.isDescending() ? -order : order;
      }
    }
    return Long.compare(a.position, b.position);
  }

  /**
   * Returns whether both are lists or both are objects. These have no order and stay as they come.
   */
  private static boolean areListsOrObjects(Value a, Value b) {
    return a.type() == b.type() && (a.type() == Value.Type.LIST || a.type() == Value.Type.MAP);
  }

  @Override
  public void close() {
    budget.giveBack(held);
    held = 0;
    source.close();
  }

  /** A row with its sort keys and its position in the source, which keeps the sort stable. */
  private static final class Entry {
    private final Row row;
    private final Value[] keys;
    private final long position;

    Entry(Row row, Value[] keys, long position) {
      this.row = row;
      this.keys = keys;
      this.position = position;
    }
  }
}
