package io.defradb.query.rule;

import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowSelection;
import java.util.List;

/**
 * The rule-based query optimizer. It applies the rules for single nodes from the leaves up. The
 * rules for joins and groups then add plans that are completed with values from the running query.
 */
public final class PlanRules {
  private static final PlanRule DOC_IDS = new DocIdRule();
  private static final List<PlanRule> OTHERS =
      List.of(
          new KeyRule(),
          new IndexEqualityRule(),
          new IndexRangeRule(),
          new IndexOrderRule(),
          new TopRowsRule());

  private PlanRules() {}

  public static PlanNode rewrite(PlanNode node) {
    RowSelection selection = RowSelection.of(node);
    PlanNode rewritten = rewrite(node, DOC_IDS);
    return selection.input() instanceof PlanNode.Related related
        ? RelatedRangeRule.apply(related.relation(), selection, rewritten)
        : SemiJoinRule.apply(selection, GroupPageRule.apply(selection, rewritten));
  }

  private static PlanNode rewrite(PlanNode node, PlanRule first) {
    PlanNode rewritten = first.apply(withRewrittenSource(node, first));
    for (PlanRule rule : OTHERS) {
      rewritten = rule.apply(rewritten);
    }
    return rewritten;
  }

  /**
   * Rewrites one side of a join, or the groups of a page. The caller has not named its DocIDs, so
   * none is reported as denied or missed.
   */
  static PlanNode rewriteDerived(RowSelection selection) {
    return rewrite(selection.plan(), node -> node);
  }

  private static PlanNode withRewrittenSource(PlanNode node, PlanRule first) {
    return switch (node) {
      case PlanNode.Filter(var source, var condition) ->
          new PlanNode.Filter(rewrite(source, first), condition);
      case PlanNode.Sort(var source, var keys, long rowsWanted) ->
          new PlanNode.Sort(rewrite(source, first), keys, rowsWanted);
      case PlanNode.Limit(var source, long offset, long limit) ->
          new PlanNode.Limit(rewrite(source, first), offset, limit);
      case PlanNode.Group planned -> {
        PlanNode.Group group = MemberOrderRule.apply(planned);
        RowSelection members = RowSelection.of(group.source());
        PlanNode.Group ofAll = group.over(rewrite(group.source()));
        yield members.input() instanceof PlanNode.Related(var relation)
            ? RelatedRangeRule.ofGroups(relation, members, ofAll)
            : GroupHeadsRule.apply(members, ofAll);
      }
      default -> node;
    };
  }
}
