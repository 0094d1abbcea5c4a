package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * A query optimizer rule for a page of groups that are sorted by their keys. An index names the
 * first values of the first key, and only the documents with these values are grouped.
 */
final class GroupPageRule {
  private GroupPageRule() {}

  static PlanNode apply(RowSelection page, PlanNode fallback) {
    if (!(page.input() instanceof PlanNode.Group group)
        || page.range().end() > FilterRanges.RANGES_MAX
        || !areIndependent(group)
        || !(page.keys().getFirst().expression() instanceof Expression.Field key)
        || !(RowSelection.of(group.source()).input() instanceof PlanNode.Scan scan)) {
      return fallback;
    }
    RowSelection members = RowSelection.of(group.source());
    var filter = new FilterRanges(members.condition());
    Function<List<Value>, PlanNode> planner =
        values -> {
          PlanNode some = group.over(members.where(RowCondition.oneOf(key, values)).plan());
          return PlanRules.rewriteDerived(
              new RowSelection(some, page.conditions(), page.keys(), page.range()));
        };
    return filter.of(scan, 1).stream()
        .flatMap(List::stream)
        .filter(it -> it.fields().indexOf(key.index()) == it.equal().size())
        .filter(_ -> !filter.listedFields().contains(key.index()))
        .max(Comparator.comparingInt((ValueRange it) -> it.equal().size()))
        .<PlanNode>map(it ->
            new PlanNode.GroupPage(
                it, page.keys().getFirst().isDescending(), page.range(), planner, fallback))
        .orElse(fallback);
  }

  /** Returns whether neither the content nor the position of a group depends on other groups. */
  private static boolean areIndependent(PlanNode.Group group) {
    return !group.keys().isEmpty()
        && group.isSortedAfter()
        && !group.isLastMemberUsed()
        && !group.hasInnerGroups();
  }
}
