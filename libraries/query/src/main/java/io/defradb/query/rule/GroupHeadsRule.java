package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.AggregateTarget;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowSelection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A query optimizer rule for queries such as the latest reading of each meter. It applies if the
 * keys of the groups are the first fields of an order, and only the first members by its next field
 * are used.
 */
final class GroupHeadsRule {
  private GroupHeadsRule() {}

  static PlanNode apply(RowSelection source, PlanNode.Group group) {
    List<PlanNode.MemberUse> uses = limitedUses(source, group);
    if (!(source.input() instanceof PlanNode.Scan scan) || uses == null) {
      return group;
    }
    var filter = new FilterRanges(source.condition());
    for (List<ValueRange> ranges : filter.of(scan, FilterRanges.RANGES_MAX)) {
      List<Integer> fields = ranges.isEmpty() ? List.of() : ranges.get(0).fields();
      Set<Integer> decided = new HashSet<>(filter.constantFields());
      decided.addAll(keyFields(group));
      int length = (int) fields.stream().takeWhile(decided::contains).count();
      if (length > 0
          && fields.subList(0, length).containsAll(keyFields(group))
          && uses.stream()
              .allMatch(
                  it -> length < fields.size() && firstField(it.members()) == fields.get(length))) {
        return new PlanNode.GroupHeads(ranges, length, source, uses, group);
      }
    }
    return group;
  }

  /**
   * Returns the uses as limited selections of the source, or {@code null} if a group needs all
   * members.
   */
  static @Nullable List<PlanNode.MemberUse> limitedUses(RowSelection source, PlanNode.Group group) {
    if (group.isLastMemberUsed() || !group.keys().stream().allMatch(Expression::isExactField)) {
      return null;
    }
    List<PlanNode.MemberUse> uses = new ArrayList<>();
    for (PlanNode.MemberUse use : group.uses()) {
      RowSelection members = use.members().over(source);
      Expression.Aggregated aggregate = use.aggregate();
      if (aggregate != null
          && members.range().isAll()
          && Set.of("_min", "_max").contains(aggregate.function())
          && aggregate.targets().size() == 1
          && ((AggregateTarget.Rows) aggregate.targets().get(0)).value()
              instanceof Expression.Field field) {
        members = members.extreme(field, aggregate.function().equals("_max"));
      }
      if (!(use.members().input() instanceof PlanNode.GroupMembers)
          || members.range().end() == Long.MAX_VALUE
          || firstField(members) < 0) {
        return null;
      }
      uses.add(new PlanNode.MemberUse(use.slot(), members, aggregate));
    }
    return uses;
  }

  static List<Integer> keyFields(PlanNode.Group group) {
    return group.keys().stream().map(it -> ((Expression.Field) it).index()).toList();
  }

  /** Returns the stored field by which rows are sorted first, or a negative number. */
  static int firstField(RowSelection rows) {
    return !rows.keys().isEmpty()
            && rows.keys().get(0).expression() instanceof Expression.Field field
        ? field.index()
        : -1;
  }
}
