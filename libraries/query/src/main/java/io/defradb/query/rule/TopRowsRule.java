package io.defradb.query.rule;

import io.defradb.query.plan.PlanNode;

/**
 * A query optimizer rule that turns a sort followed by a limit into a top-N sort, which retains
 * only {@code offset + limit} rows.
 */
final class TopRowsRule implements PlanRule {
  @Override
  public PlanNode apply(PlanNode node) {
    if (node instanceof PlanNode.Limit limit
        && limit.limit() > 0
        && limit.offset() <= Long.MAX_VALUE - limit.limit()) {
      return new PlanNode.Limit(
          first(limit.offset() + limit.limit(), limit.source()), limit.offset(), limit.limit());
    }
    return node;
  }

  private static PlanNode first(long wanted, PlanNode rows) {
    if (rows instanceof PlanNode.OrderedRange ordered) {
      return new PlanNode.OrderedRange(
          ordered.collection(),
          ordered.parts(),
          ordered.alternatives(),
          top(wanted, ordered.sort()));
    }
    return rows instanceof PlanNode.Sort sort ? top(wanted, sort) : rows;
  }

  private static PlanNode.Sort top(long wanted, PlanNode.Sort sort) {
    return new PlanNode.Sort(sort.source(), sort.keys(), wanted);
  }
}
