package io.defradb.query.operator;

import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Moves groups forward to their first row among the {@linkplain PlanNode.Group#deciding deciding
 * rows}, without keeping these rows. If they are sorted, that position is the number of lesser
 * rows. It matters only up to the group's first row in the source, so the first rows of the sort
 * usually suffice. Otherwise a second pass counts.
 */
final class GroupOrder implements AutoCloseable {
  private static final int KEPT_MAX = 1024;

  private final RowSelection deciding;
  private final RowCondition condition;
  private final ExecutionContext executionContext;
  private final RowComparator order;
  private final TopRows kept;
  private long count;

  GroupOrder(RowSelection deciding, ExecutionContext executionContext) {
    this.deciding = deciding;
    this.condition = deciding.condition();
    this.executionContext = executionContext;
    this.order = new RowComparator(deciding.keys(), executionContext);
    this.kept = new TopRows(order, KEPT_MAX, executionContext.budget());
  }

  static long ofSourceRow(long index) {
    return 2 * index;
  }

  static long ofDecidingRow(long index) {
    return 2 * index + 1;
  }

  /** Receives the next row of the input of the deciding rows. */
  void add(GroupTable.Group group, Row row) {
    if (!executionContext.conditions().isMet(condition, row)) {
      return;
    }
    if (deciding.keys().isEmpty()) {
      group.position = Math.min(group.position, ofDecidingRow(count++));
      return;
    }
    RowComparator.Entry entry = order.entry(row, group.row, count++);
    kept.add(entry);
    if (group.first == null || order.compare(entry, group.first) < 0) {
      group.first = entry;
    }
  }

  void finish(Collection<GroupTable.Group> all, AllMembers members) {
    List<GroupTable.Group> groups =
        all.stream()
            .filter(it -> it.first != null)
            .sorted(Comparator.comparing(it -> Objects.requireNonNull(it.first), order))
            .toList();
    if (groups.isEmpty()) {
      return;
    }
    List<RowComparator.Entry> firsts =
        groups.stream().map(it -> Objects.requireNonNull(it.first)).toList();
    long[] between = new long[groups.size() + 1];
    Consumer<RowComparator.Entry> counting =
        entry -> between[Math.abs(Collections.binarySearch(firsts, entry, order) + 1)]++;
    if (count <= KEPT_MAX
        || all.stream().filter(it -> it.position > ofSourceRow(KEPT_MAX)).count() < 2) {
      kept.sorted().forEach(counting);
    } else {
      countAll(members, counting);
    }
    long lesser = 0;
    for (int i = 0; i < groups.size(); i++) {
      lesser += between[i];
      groups.get(i).position = Math.min(groups.get(i).position, ofDecidingRow(lesser));
    }
  }

  private void countAll(AllMembers members, Consumer<RowComparator.Entry> counting) {
    try (Operator rows = executionContext.operators().open(deciding.input(), members)) {
      long position = 0;
      for (Row row = rows.next(); row != null; row = rows.next()) {
        if (executionContext.conditions().isMet(condition, row)) {
          counting.accept(order.entry(row, position++));
        }
      }
    }
  }

  @Override
  public void close() {
    kept.close();
  }
}
