package io.defradb.query.operator;

import io.defradb.db.RangeReader;
import io.defradb.db.ValueRange;
import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowRange;
import io.defradb.query.plan.RowSelection;
import io.defradb.query.rule.PlanRules;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The query operator that skips from group to group in an index, and reads only the members that
 * are used. It groups all members instead if the groups are small or too many rows are read in
 * vain.
 */
final class GroupHeadsOperator implements Operator {
  /** A scan reads this many documents in the time in which one group is found and read. */
  private static final int GROUP_COST = 32;

  /** The number of members that are grouped without an index. */
  private static final int SMALL = 256;

  private final PlanNode.GroupHeads plan;
  private final ValueRange order;
  private final ExecutionContext executionContext;
  private final GroupTable table;
  private final long discardedBefore;
  private @Nullable Operator groups;
  private long size;

  GroupHeadsOperator(PlanNode.GroupHeads plan, ExecutionContext executionContext) {
    this.plan = plan;
    this.order = plan.ranges().get(0);
    this.executionContext = executionContext;
    this.table = new GroupTable(plan.fallback().keys(), plan.uses(), executionContext);
    this.discardedBefore = executionContext.discarded().total();
  }

  @Override
  public @Nullable Row next() {
    if (groups == null) {
      List<List<Value>> prefixes = prefixes();
      if (prefixes != null && prefixes.stream().allMatch(this::addGroup) && sortGroups(prefixes)) {
        executionContext.noteRange(order);
        groups = new RowsOperator(table.rows(), executionContext.transaction());
      } else {
        table.close();
        groups =
            executionContext
                .operators()
                .fallBack(plan.fallback(), new RootRow(), SkippedRange.SLOWER);
      }
    }
    return groups.next();
  }

  /** Returns the values that tell the groups apart, or {@code null} if the index is of no use. */
  private @Nullable List<List<Value>> prefixes() {
    size = executionContext.costs().of(plan.fallback().source());
    long max = Math.min(size / GROUP_COST, executionContext.budget().documentsLeft());
    Set<List<Value>> prefixes = new LinkedHashSet<>();
    for (ValueRange range : plan.ranges()) {
      RangeReader reader =
          size <= SMALL ? null : executionContext.ranges(range.collection()).open(range);
      List<List<Value>> found =
          reader == null ? null : reader.prefixes(plan.fields(), max - prefixes.size());
      if (found == null) {
        return null;
      }
      prefixes.addAll(found);
    }
    return List.copyOf(prefixes);
  }

  /** Adds the group of a prefix if it has a member. Returns whether to go on. */
  private boolean addGroup(List<Value> prefix) {
    RowCondition inGroup = RowCondition.startingWith(order, prefix);
    boolean isFound = false;
    for (int i = 0; i < plan.uses().size(); i++) {
      RowSelection members = plan.uses().get(i).members().where(inGroup);
      try (Operator rows = open(members.limitedTo(new RowRange(0, members.range().end())))) {
        for (Row row = rows.next(); row != null; row = rows.next()) {
          table.of(row, Long.MAX_VALUE).collectors.get(i).add(row);
          isFound = true;
        }
      }
    }
    if (!isFound) {
      List<PlanNode.SortKey> asIndexed =
          order.fields().stream()
              .map(it -> new PlanNode.SortKey(Expression.Field.of(order.collection(), it), false))
              .toList();
      try (Operator rows =
          open(
              new RowSelection(
                      plan.source().input(), plan.source().conditions(), asIndexed, RowRange.FIRST)
                  .where(inGroup))) {
        Row any = rows.next();
        if (any != null) {
          table.of(any, Long.MAX_VALUE);
        }
      }
    }
    return isWorthIt(0);
  }

  private boolean isWorthIt(long rowsRead) {
    return rowsRead + executionContext.discarded().total() - discardedBefore <= size / 4;
  }

  /**
   * Reads the source and the deciding rows in turn until the order is known. Returns whether it is.
   */
  private boolean sortGroups(List<List<Value>> prefixes) {
    long open = table.groups().size();
    if (plan.fallback().isSortedAfter() || open < 2) {
      return true;
    }
    RowCondition inAny =
        plan.fields() == 1
            ? RowCondition.oneOf(
                Expression.Field.of(order.collection(), order.fields().get(0)),
                prefixes.stream().map(it -> it.get(0)).toList())
            : new RowCondition.Any(
                prefixes.stream().map(it -> RowCondition.startingWith(order, it)).toList());
    RowSelection source = plan.source().where(inAny);
    RowSelection deciding = plan.fallback().deciding();
    boolean isDecided =
        deciding != null && !(deciding.keys().isEmpty() && deciding.conditions().isEmpty());
    long decidingMax = Math.min(size, executionContext.budget().documentsLeft() / 2);
    try (Operator first = open(plan.source().conditions().isEmpty() ? plan.source() : source);
        Operator second =
            deciding != null && isDecided
                ? open(deciding.over(source).limitedTo(new RowRange(0, decidingMax)))
                : null) {
      long end = second == null ? Long.MAX_VALUE : 2 * decidingMax;
      for (long position = 0; open > 1 && position < end && isWorthIt(position); position++) {
        Row row = second == null || position % 2 == 0 ? first.next() : second.next();
        GroupTable.Group group = row == null ? null : table.of(row, Long.MAX_VALUE);
        if (group != null && group.position == Long.MAX_VALUE) {
          group.position = position;
          open--;
        }
      }
    }
    return open < 2;
  }

  private Operator open(RowSelection rows) {
    return executionContext.operators().open(PlanRules.rewrite(rows.plan()), new RootRow());
  }

  @Override
  public void close() {
    table.close();
    if (groups != null) {
      groups.close();
    }
  }
}
