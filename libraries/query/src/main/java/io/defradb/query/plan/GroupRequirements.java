package io.defradb.query.plan;

import io.defradb.request.Aggregate;
import io.defradb.request.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Specifies what a {@code groupBy} query must retain for each group: all member rows, or only
 * running aggregates. If all aggregates run over plain members and {@code _group} is not selected,
 * members are aggregated as they arrive and then dropped.
 */
record GroupRequirements(boolean isMembersKept, List<PlanNode.RunningAggregate> running) {

  static GroupRequirements of(List<Selection> selections, Map<String, Expression> aliases) {
    var running = new ArrayList<PlanNode.RunningAggregate>();
    boolean isMembersKept = false;
    for (Selection selection : selections) {
      if (Grouping.isGroup(selection)) {
        isMembersKept = true;
      } else if (selection instanceof Aggregate aggregate
          && aliases.get(aggregate.responseName()) instanceof Expression.Aggregated planned) {
        isMembersKept |= !addRunning(planned, running);
      }
    }
    return new GroupRequirements(isMembersKept, isMembersKept ? List.of() : running);
  }

  private static boolean addRunning(
      Expression.Aggregated planned, List<PlanNode.RunningAggregate> running) {
    if (planned.targets().size() == 1
        && planned.targets().get(0) instanceof AggregateTarget.Rows target
        && isEveryMember(target.rows(), planned.function())
        && (target.value() == null || target.value() instanceof Expression.Field)) {
      running.add(
          new PlanNode.RunningAggregate(planned.slot(), planned.function(), target.value()));
      return true;
    }
    return false;
  }

  /**
   * Returns whether the rows are all members. An average's implicit filter for set values makes no
   * difference, because it ignores unset values anyway.
   */
  private static boolean isEveryMember(PlanNode rows, String function) {
    return rows instanceof PlanNode.GroupMembers
        || (function.equals(AggregatePlanner.AVERAGE)
            && rows instanceof PlanNode.Filter filter
            && filter.source() instanceof PlanNode.GroupMembers
            && filter.condition() instanceof RowCondition.OnValue value
            && value.written().equals(AggregatePlanner.IS_SET));
  }
}
