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
 * keys of the groups are among the first fields of an order, and only the first members by its next
 * field are used.
 */
final class GroupHeadsRule {
  private GroupHeadsRule() {}

  static PlanNode apply(RowSelection source, PlanNode.Group group) {
    List<PlanNode.MemberUse> uses = limitedUses(source, group);
    if (!(source.input() instanceof PlanNode.Scan scan) || uses == null) {
      return group;
    }
    var filter = new FilterRanges(source.condition());
    Set<Integer> decided = new HashSet<>(filter.constantFields());
    decided.addAll(keyFields(group));
    PlanNode best = group;
    int fewest = Integer.MAX_VALUE;
    for (List<ValueRange> ranges : filter.of(scan, FilterRanges.RANGES_MAX)) {
      List<Integer> fields = ranges.isEmpty() ? List.of() : ranges.getFirst().fields();
      int length = prefixLength(fields, keyFields(group), uses);
      // Each further field splits a group into several prefixes.
      List<Expression.Field> further =
          fields.stream()
              .limit(length)
              .filter(it -> !decided.contains(it))
              .map(it -> Expression.Field.of(scan.collection(), it))
              .toList();
      if (length > 0
          && further.size() < fewest
          && (further.isEmpty() || length < fields.size())
          && further.stream().allMatch(Expression::isExactField)) {
        best = new PlanNode.GroupHeads(ranges, length, source, uses, group, List.of());
        fewest = further.size();
      }
    }
    return best;
  }

  /**
   * Returns the number of an order's first fields that include the keys and precede the field by
   * which all uses sort; 0 if there is no such prefix.
   */
  private static int prefixLength(
      List<Integer> fields, List<Integer> keys, List<PlanNode.MemberUse> uses) {
    List<Integer> sorted = uses.stream().map(it -> firstField(it.members())).distinct().toList();
    int length =
        sorted.isEmpty()
            ? keys.stream().mapToInt(fields::indexOf).max().orElse(-1) + 1
            : fields.indexOf(sorted.getFirst());
    return sorted.size() < 2 && length > 0 && fields.subList(0, length).containsAll(keys)
        ? length
        : 0;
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
          && ((AggregateTarget.Rows) aggregate.targets().getFirst()).value()
              instanceof Expression.Field field) {
        members = members.extreme(field, aggregate.function().equals("_max"));
      }
      if (use.isOfInnerGroups()
          || members.range().end() == Long.MAX_VALUE
          || firstField(members) < 0) {
        return null;
      }
      uses.add(new PlanNode.MemberUse(use.slot(), members.withoutTies(), aggregate));
    }
    return uses;
  }

  static List<Integer> keyFields(PlanNode.Group group) {
    return group.keys().stream().map(it -> ((Expression.Field) it).index()).toList();
  }

  /** Returns the stored field by which rows are sorted first, or a negative number. */
  static int firstField(RowSelection rows) {
    return !rows.keys().isEmpty()
            && rows.keys().getFirst().expression() instanceof Expression.Field field
        ? field.index()
        : -1;
  }
}
