package io.defradb.query.operator;

import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The query operator for {@code groupBy}, which groups its input rows with a hash table on the
 * first call of {@code next}. Its memory depends on the groups and on the members that they list.
 * Inner groups are formed in a further pass, for all groups together.
 */
final class GroupOperator implements Operator {
  private final PlanNode.Group plan;
  private final Row above;
  private final ExecutionContext executionContext;
  private final AllMembers members;
  private final GroupTable table;

  /** The operators of the listed inner groups, which count their memory until they are closed. */
  private final List<Operator> innerGroups = new ArrayList<>();

  private @Nullable Iterator<Row> groups;

  GroupOperator(PlanNode.Group plan, Row above, ExecutionContext executionContext) {
    List<Expression> keys = new ArrayList<>(plan.keys());
    if (above instanceof AllMembers enclosing) {
      keys.addAll(enclosing.keys());
    }

    this.plan = plan;
    this.above = above;
    this.executionContext = executionContext;
    this.members = new AllMembers(keys, this::openSource, executionContext);
    this.table = new GroupTable(keys, plan.uses(), executionContext);
  }

  private Operator openSource() {
    return executionContext.operators().open(plan.source(), above);
  }

  @Override
  public @Nullable Row next() {
    if (groups == null) {
      addMembers();
      for (PlanNode.MemberUse use : plan.uses()) {
        if (!isDirect(use.members())) {
          addInnerGroups(use);
        }
      }
      members.close();
      groups = table.rows();
    }
    return groups.hasNext() ? groups.next() : null;
  }

  private static boolean isDirect(RowSelection rows) {
    return rows.input() instanceof PlanNode.GroupMembers;
  }

  private void addMembers() {
    if (plan.uses().stream().allMatch(it -> isDirect(it.members()))) {
      members.close();
    }
    BiConsumer<GroupTable.Group, Row> receivers = receivers(GroupOperator::isDirect);
    long index = 0;
    try (Operator source = openSource()) {
      for (Row row = source.next(); row != null; row = source.next()) {
        GroupTable.Group group = table.of(row, index++);
        group.row.pass(row);
        members.add(row);
        receivers.accept(group, row);
        if (table.groups().size() == plan.groupsMax()) {
          break;
        }
      }
    } finally {
      executionContext.discarded().report(plan, index - table.groups().size());
    }
  }

  @SuppressWarnings("ReferenceEquality") // each use has a plan of its own
  private void addInnerGroups(PlanNode.MemberUse use) {
    PlanNode input = use.members().input();
    BiConsumer<GroupTable.Group, Row> receivers = receivers(it -> it.input() == input);
    Operator inner = executionContext.operators().open(input, members);
    innerGroups.add(inner);
    for (Row row = inner.next(); row != null; row = inner.next()) {
      receivers.accept(table.of(row, Long.MAX_VALUE), row);
    }
    if (use.aggregate() != null) {
      innerGroups.removeLast().close();
    }
  }

  /** Returns an action that gives a row to the uses that select from some input. */
  private BiConsumer<GroupTable.Group, Row> receivers(Predicate<RowSelection> isOfInput) {
    List<PlanNode.MemberUse> uses = plan.uses();
    int[] indexes =
        IntStream.range(0, uses.size())
            .filter(i -> isOfInput.test(uses.get(i).members()))
            .toArray();
    List<RowCondition> conditions = uses.stream().map(it -> it.members().condition()).toList();

    return (group, row) -> {
      for (int i : indexes) {
        if (executionContext.conditions().isMet(conditions.get(i), row)) {
          group.collectors.get(i).add(row);
        }
      }
    };
  }

  @Override
  public void close() {
    innerGroups.forEach(Operator::close);
    members.close();

    table.close();
  }
}
