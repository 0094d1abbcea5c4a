package io.defradb.query.rule;

import io.defradb.document.FieldKind;
import io.defradb.query.plan.AggregateTarget;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;

/**
 * A query optimizer rule that does not sort the members of groups if no result depends on their
 * order, so that a scan can read them. That holds for counts, and for aggregates of integers.
 */
final class MemberOrderRule {
  private MemberOrderRule() {}

  static PlanNode.Group apply(PlanNode.Group group) {
    return group.source() instanceof PlanNode.Sort sort
            && group.isSortedAfter()
            && !group.isLastMemberUsed()
            && group.uses().stream().allMatch(MemberOrderRule::isExact)
        ? group.over(sort.source())
        : group;
  }

  private static boolean isExact(PlanNode.MemberUse use) {
    Expression.Aggregated aggregate = use.aggregate();
    return aggregate != null
        && !use.isOfInnerGroups()
        && use.members().range().isAll()
        && aggregate.targets().stream()
            .allMatch(it ->
                it instanceof AggregateTarget.Rows rows
                    && (rows.value() == null || rows.value().valueKind() == FieldKind.INT));
  }
}
