package io.defradb.query.operator;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.ValueOrder;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compares rows by the keys of a sort, and equal rows by their positions in the source. */
final class RowComparator implements Comparator<RowComparator.Entry> {
  private final List<PlanNode.SortKey> keys;
  private final ExecutionContext executionContext;

  /** A row with its computed keys. */
  static final class Entry {
    final Row row;
    private final Value[] values;
    private final @Nullable Instant[] times;
    private final long position;

    private Entry(Row row, int keys, long position) {
      this.row = row;
      this.values = new Value[keys];
      this.times = new Instant[keys];
      this.position = position;
    }

    /** Returns the memory of the keys that are strings, because these are copies. */
    long keyBytes() {
      long bytes = 0;
      for (Value key : values) {
        bytes += key instanceof Value.Text text ? text.value().length() : 0;
      }
      return bytes;
    }

    private Instant time(int key) {
      Instant time = times[key];
      if (time == null) {
        time = DateTimes.instant(((Value.Text) values[key]).value());
        times[key] = time;
      }
      return time;
    }
  }

  RowComparator(List<PlanNode.SortKey> keys, ExecutionContext executionContext) {
    this.keys = keys;
    this.executionContext = executionContext;
  }

  Entry entry(Row row, long position) {
    return entry(row, row, position);
  }

  /** Returns an entry with the keys of {@code row} that refers to {@code kept} instead. */
  Entry entry(Row row, Row kept, long position) {
    var entry = new Entry(kept, keys.size(), position);
    for (int i = 0; i < keys.size(); i++) {
      Expression key = keys.get(i).expression();
      entry.values[i] =
          ValueOrder.of(key.valueKind()).key(executionContext.evaluator().evaluate(key, row));
    }
    return entry;
  }

  @Override
  public int compare(Entry a, Entry b) {
    executionContext.transaction().check();
    for (int i = 0; i < keys.size(); i++) {
      int order = compare(a, b, i);
      if (order != 0) {
        return keys.get(i).isDescending() ? -order : order;
      }
    }
    return Long.compare(a.position, b.position);
  }

  private int compare(Entry a, Entry b, int key) {
    FieldKind kind = keys.get(key).expression().valueKind();
    Value.Type type = a.values[key].type();
    if (type == b.values[key].type()) {
      if (type == Value.Type.LIST || type == Value.Type.MAP) {
        return 0; // lists and objects have no order, and stay as they come
      }
      if (type == Value.Type.TEXT && kind == FieldKind.DATE_TIME) {
        return a.time(key).compareTo(b.time(key));
      }
    }
    return ValueOrder.of(kind).ofKeys().compare(a.values[key], b.values[key]);
  }
}
