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
        && limit.offset() <= Long.MAX_VALUE - limit.limit()
        && limit.source() instanceof PlanNode.Sort sort) {
      long wanted = limit.offset() + limit.limit();
      return new PlanNode.Limit(
          new PlanNode.Sort(sort.source(), sort.keys(), wanted), limit.offset(), limit.limit());
    }
    return node;
  }
}
