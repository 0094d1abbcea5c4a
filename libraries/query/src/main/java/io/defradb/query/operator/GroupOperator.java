package io.defradb.query.operator;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.aggregate.Accumulator;
import io.defradb.query.aggregate.AggregateFunctions;
import io.defradb.query.filter.ValueOrder;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The query operator for {@code groupBy}, which groups its input rows by key in one pass with a
 * hash table. It does so on the first call of {@code next}. Groups come in order of first
 * appearance. Members are stored only if the plan needs them.
 */
final class GroupOperator implements Operator {
  private final Operator source;
  private final PlanNode.Group plan;
  private final ExecutionContext executionContext;
  private final Evaluator evaluator;
  private final MemoryBudget budget;
  private @Nullable Iterator<Entry> groups;
  private long held;

  GroupOperator(Operator source, PlanNode.Group plan, ExecutionContext executionContext) {
    this.source = source;
    this.plan = plan;
    this.executionContext = executionContext;
    this.evaluator = executionContext.evaluator();
    this.budget = executionContext.budget();
  }

  @Override
  public @Nullable Row next() {
    if (groups == null) {
      groups = group().iterator();
    }
    return groups.hasNext() ? finish(groups.next()) : null;
  }

  private Collection<Entry> group() {
    Map<List<Value>, Entry> byKey = new LinkedHashMap<>();
    List<Entry> ofRows = new ArrayList<>();
    GroupRow all = null;
    for (Row row = source.next(); row != null; row = source.next()) {
      List<Value> key = key(row);
      Entry entry = byKey.get(key);
      if (entry == null) {
        entry = new Entry(new GroupRow(row), start());
        reserve(entry.row.heldBytes());
        byKey.put(key, entry);
      }
      add(entry, row);
      if (!plan.groupSelections().isEmpty()) {
        ofRows.add(entry);
        all = all == null ? new GroupRow(row) : all;
        all.add(row);
      }
    }
    Collection<Entry> ordered = byKey.values();
    if (all != null) {
      for (PlanNode.GroupSelection groupSelection : plan.groupSelections()) {
        List<Entry> assigned = assignMembers(groupSelection, all, byKey);
        ordered = groupSelection.isDeciding() ? merged(ofRows, assigned) : ordered;
      }
    }
    return ordered;
  }

  /**
   * Runs a plan over {@code all} members and assigns its rows to their groups. Returns the group of
   * each row.
   */
  private List<Entry> assignMembers(
      PlanNode.GroupSelection groupSelection, GroupRow all, Map<List<Value>, Entry> byKey) {
    List<Entry> assigned = new ArrayList<>();
    try (Operator rows = executionContext.operators().open(groupSelection.rows(), all)) {
      for (Row row = rows.next(); row != null; row = rows.next()) {
        Entry entry = byKey.get(key(row));
        if (entry != null) {
          reserve(MemoryBudget.KEY_BYTES);
          entry.row.assign(groupSelection.slot(), row);
          assigned.add(entry);
        }
      }
    }
    return assigned;
  }

  private static Collection<Entry> merged(List<Entry> some, List<Entry> others) {
    Set<Entry> ordered = new LinkedHashSet<>();
    for (int i = 0; i < some.size(); i++) {
      ordered.add(some.get(i));
      if (i < others.size()) {
        ordered.add(others.get(i));
      }
    }
    return ordered;
  }

  private void add(Entry entry, Row row) {
    if (plan.isMembersKept()) {
      reserve(row.heldBytes());
      entry.row.add(row);
    } else {
      entry.row.pass(row);
    }
    for (int i = 0; i < entry.accumulators.size(); i++) {
      Expression value = plan.running().get(i).value();
      entry.accumulators.get(i).add(value == null ? Value.NULL : evaluator.evaluate(value, row));
    }
  }

  private List<Accumulator> start() {
    var accumulators = new ArrayList<Accumulator>(plan.running().size());
    for (PlanNode.RunningAggregate running : plan.running()) {
      FieldKind kind = running.value() == null ? FieldKind.INT : running.value().valueKind();
      accumulators.add(AggregateFunctions.byName(running.function()).start(kind));
    }
    return accumulators;
  }

  private Row finish(Entry entry) {
    for (int i = 0; i < entry.accumulators.size(); i++) {
      entry.row.fill(plan.running().get(i).slot(), entry.accumulators.get(i).result());
    }
    return entry.row;
  }

  private List<Value> key(Row row) {
    List<Expression> keys = plan.keys();
    if (keys.size() == 1) {
      return List.of(keyValue(keys.get(0), row));
    }
    var values = new ArrayList<Value>(keys.size());
    for (Expression key : keys) {
      values.add(keyValue(key, row));
    }
    return values;
  }

  /**
   * Returns a key value. Equal keys must be equal records, so negative zero becomes positive zero.
   */
  private Value keyValue(Expression key, Row row) {
    Value value = evaluator.evaluate(key, row);
    if (key.valueKind() == FieldKind.FLOAT64 && value instanceof Value.Float64 number) {
      return new Value.Float64(number.value() + 0.0);
    }
    if (key.valueKind() == FieldKind.FLOAT32 && value instanceof Value.Float32 number) {
      return new Value.Float32(number.value() + 0.0f);
    }
    return ValueOrder.of(key.valueKind()).key(value);
  }

  private void reserve(long bytes) {
    held += bytes;
    budget.take(bytes);
  }

  @Override
  public void close() {
    budget.giveBack(held);
    held = 0;
    source.close();
  }

  private static final class Entry {
    private final GroupRow row;
    private final List<Accumulator> accumulators;

    Entry(GroupRow row, List<Accumulator> accumulators) {
      this.row = row;
      this.accumulators = accumulators;
    }
  }
}
