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
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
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

  /** The number of rows without a new group after which only the remaining groups are read. */
  private static final int GAP_MAX = 256;

  private final PlanNode.GroupHeads plan;
  private final ValueRange order;
  private final ExecutionContext executionContext;
  private final GroupTable table;
  private final long discardedBefore;

  /** The group of each prefix that has a member. */
  private final Map<List<Value>, GroupTable.Group> found = new LinkedHashMap<>();

  private @Nullable Operator groups;
  private long size;

  GroupHeadsOperator(PlanNode.GroupHeads plan, ExecutionContext executionContext) {
    this.plan = plan;
    this.order = plan.ranges().getFirst();
    this.executionContext = executionContext;
    this.table = new GroupTable(plan.fallback().keys(), plan.uses(), executionContext);
    this.discardedBefore = executionContext.discarded().total();
  }

  @Override
  public @Nullable Row next() {
    if (groups == null) {
      List<List<Value>> prefixes = prefixes();
      if (prefixes != null && prefixes.stream().allMatch(this::addGroup) && sortGroups()) {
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
      List<List<Value>> inRange =
          reader == null ? null : reader.prefixes(plan.fields(), max - prefixes.size());
      if (inRange == null) {
        return null;
      }
      prefixes.addAll(inRange);
    }
    return List.copyOf(prefixes);
  }

  /** Adds the group of a prefix if it has a member. Returns whether to go on. */
  private boolean addGroup(List<Value> prefix) {
    RowCondition inGroup = RowCondition.startingWith(order, prefix);
    for (int i = 0; i < plan.uses().size(); i++) {
      RowSelection members = plan.uses().get(i).members().where(inGroup);
      try (Operator rows = open(members.limitedTo(new RowRange(0, members.range().end())))) {
        for (Row row = rows.next(); row != null; row = rows.next()) {
          groupOf(prefix, row).collectors.get(i).add(row);
        }
      }
    }
    if (!found.containsKey(prefix)) {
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
          groupOf(prefix, any);
        }
      }
    }
    return isWorthIt(0);
  }

  private GroupTable.Group groupOf(List<Value> prefix, Row member) {
    return found.computeIfAbsent(prefix, _ -> table.of(member, Long.MAX_VALUE));
  }

  private boolean isWorthIt(long rowsRead) {
    return rowsRead + executionContext.discarded().total() - discardedBefore <= size / 4;
  }

  /** Reads the source until the order of the groups is known. Returns whether it is. */
  private boolean sortGroups() {
    long open = table.groups().size();
    if (plan.fallback().isSortedAfter() || open < 2 || isSortedWithoutTies()) {
      return true;
    }
    RowSelection source = plan.source();
    Operator first =
        open(source.conditions().isEmpty() ? source : source.where(withValuesOf(found.keySet())));
    try {
      int gap = 0;
      for (long position = 0; open > 1 && isWorthIt(position); position++) {
        if (++gap == GAP_MAX) {
          first.close();
          first = open(unplacedMembers());
        }
        Row row = first.next();
        GroupTable.Group group = row == null ? null : table.of(row, Long.MAX_VALUE);
        if (group != null && group.position == Long.MAX_VALUE) {
          group.position = position;
          open--;
          gap = 0;
        }
      }
    } finally {
      first.close();
    }
    return open < 2;
  }

  private boolean isSortedWithoutTies() {
    var comparator = new RowComparator(plan.sortKeys(), executionContext);
    var distinct = new TreeSet<>(comparator);
    return table.groups().stream().allMatch(it -> distinct.add(comparator.entry(it.finish(), 0)));
  }

  /** Selects the members of the groups that have no position yet. */
  private RowSelection unplacedMembers() {
    List<List<Value>> prefixes =
        found.entrySet().stream()
            .filter(it -> it.getValue().position == Long.MAX_VALUE)
            .map(Map.Entry::getKey)
            .toList();
    return plan.source()
        .where(
            plan.fields() == 1
                ? withValuesOf(prefixes)
                : new RowCondition.Any(
                    prefixes.stream().map(it -> RowCondition.startingWith(order, it)).toList()));
  }

  /** Returns the condition that each field has its value in any of some prefixes. */
  private RowCondition withValuesOf(Collection<List<Value>> prefixes) {
    return new RowCondition.All(
        IntStream.range(0, plan.fields())
            .mapToObj(i ->
                RowCondition.oneOf(
                    Expression.Field.of(order.collection(), order.fields().get(i)),
                    prefixes.stream().map(it -> it.get(i)).distinct().toList()))
            .toList());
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
