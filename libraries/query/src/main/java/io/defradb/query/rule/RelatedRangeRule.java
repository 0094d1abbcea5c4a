package io.defradb.query.rule;

import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Relation;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowRange;
import io.defradb.query.plan.RowSelection;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.List;
import java.util.function.Function;

/**
 * A query optimizer rule that plans the list of a relation like a query of the related collection
 * with a filter on the link, if an index then serves the list's own filter or order.
 */
final class RelatedRangeRule {
  private RelatedRangeRule() {}

  static PlanNode apply(Relation relation, RowSelection list, PlanNode fallback) {
    if (relation.isPrimary() || relation.isEmbedded() || !relation.isMany()) {
      return fallback;
    }
    CollectionVersion target = relation.target();
    IndexDescription index = relation.keyIndexDescription();
    List<PlanNode.SortKey> ties =
        index == null || index.fields().size() == 1
            ? List.of()
            : List.of(new PlanNode.SortKey(new Expression.IndexPosition(target, index), false));
    RowSelection ofAll =
        list.over(
            new RowSelection(new PlanNode.Scan(target, false), List.of(), ties, RowRange.ALL));
    Expression.Field link = Expression.Field.of(target, relation.keyIndex());
    Function<Value, PlanNode> planner =
        docId -> PlanRules.rewriteJoined(ofAll.where(RowCondition.oneOf(link, List.of(docId))));
    PlanNode sample = RowSelection.of(planner.apply(new Value.Text(""))).input();
    boolean isNarrower =
        sample instanceof PlanNode.IndexRange range
            ? range
                .ranges()
                .all()
                .anyMatch(
                    it ->
                        it.equal().size() != 1
                            || it.fields().get(0) != link.index()
                            || (it.next().isBounded() && !it.next().equals(FilterRanges.SET)))
            : !(sample instanceof PlanNode.Scan)
                && !(sample instanceof PlanNode.IndexLookup lookup && !lookup.index().isUnique());
    return isNarrower ? new PlanNode.RelatedRange(relation, planner, fallback) : fallback;
  }
}
