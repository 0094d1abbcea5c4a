package io.defradb.query.rule;

import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Relation;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowRange;
import io.defradb.query.plan.RowSelection;
import io.defradb.schema.IndexDescription;
import java.util.List;
import java.util.function.Function;

/**
 * A query optimizer rule that plans the list of a relation like a query of the related collection
 * with a filter on the link, if an index then serves the list's own filter, order or groups.
 */
final class RelatedRangeRule {
  private static final Value SAMPLE = new Value.Text("");

  private RelatedRangeRule() {}

  static PlanNode apply(Relation relation, RowSelection list, PlanNode fallback) {
    if (!isStoredList(relation)) {
      return fallback;
    }
    Function<Value, PlanNode> planner =
        docId -> {
          RowSelection rows = linkedTo(docId, relation, list);
          return SemiJoinRule.apply(rows, PlanRules.rewriteDerived(rows));
        };
    boolean isNarrower =
        switch (RowSelection.of(planner.apply(SAMPLE)).input()) {
          case PlanNode.IndexRange(_, var ranges, _) ->
              ranges
                  .all()
                  .anyMatch(it ->
                      it.equal().size() != 1
                          || it.fields().getFirst() != relation.keyIndex()
                          || (it.next().isBounded() && !it.next().equals(FilterRanges.SET)));
          case PlanNode.IndexLookup lookup -> lookup.index().isUnique();
          case PlanNode.Scan _ -> false;
          default -> true;
        };
    return isNarrower ? new PlanNode.RelatedRange(relation, planner, fallback) : fallback;
  }

  /** Plans the groups of a list, if their first members can be found without the other members. */
  static PlanNode ofGroups(Relation relation, RowSelection list, PlanNode.Group group) {
    Function<Value, PlanNode> planner =
        docId -> {
          RowSelection rows = linkedTo(docId, relation, list);
          return GroupHeadsRule.apply(rows, group.over(PlanRules.rewriteDerived(rows)));
        };
    return isStoredList(relation)
            && ties(relation).isEmpty()
            && planner.apply(SAMPLE) instanceof PlanNode.GroupHeads
        ? new PlanNode.RelatedRange(relation, planner, group)
        : group;
  }

  private static boolean isStoredList(Relation relation) {
    return relation.isMany() && !relation.isPrimary() && !relation.isEmbedded();
  }

  /** Returns the list of one document as a selection of the related collection. */
  private static RowSelection linkedTo(Value docId, Relation relation, RowSelection list) {
    Expression.Field link = Expression.Field.of(relation.target(), relation.keyIndex());
    return list.over(
        new RowSelection(
            new PlanNode.Scan(relation.target(), false),
            List.of(RowCondition.oneOf(link, List.of(docId))),
            ties(relation),
            RowRange.ALL));
  }

  /** Returns the keys that give a list the order in which its index has it. */
  private static List<PlanNode.SortKey> ties(Relation relation) {
    IndexDescription index = relation.keyIndexDescription();
    return index == null || index.fields().size() == 1
        ? List.of()
        : List.of(
            new PlanNode.SortKey(new Expression.IndexPosition(relation.target(), index), false));
  }
}
