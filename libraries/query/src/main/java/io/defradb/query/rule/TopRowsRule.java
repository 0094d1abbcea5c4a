package io.defradb.query.rule;

import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;

/**
 * A query optimizer rule that turns a sort followed by a limit into a top-N sort, which retains
 * only {@code offset + limit} rows. Groups that arrive in that order are read only up to the limit.
 */
final class TopRowsRule implements PlanRule {
  /**
   * The groups that must begin before the wanted groups are complete. A period of time can continue
   * after the next period, if the clock is set back.
   */
  private static final int FURTHER_GROUPS = 2;

  @Override
  public PlanNode apply(PlanNode node) {
    return switch (node) {
      case PlanNode.Limit(PlanNode source, long offset, long limit)
          when limit > 0 && offset <= Long.MAX_VALUE - limit ->
          new PlanNode.Limit(first(offset + limit, source), offset, limit);
      case PlanNode.Sort sort when sort.source() instanceof PlanNode.GroupHeads ->
          top(sort.rowsWanted(), sort);
      default -> node;
    };
  }

  private static PlanNode first(long wanted, PlanNode rows) {
    return switch (rows) {
      case PlanNode.OrderedRange(var collection, var parts, var alternatives, var sort) ->
          new PlanNode.OrderedRange(collection, parts, alternatives, top(wanted, sort));
      case PlanNode.Sort sort -> top(wanted, sort);
      default -> rows;
    };
  }

  private static PlanNode.Sort top(long wanted, PlanNode.Sort sort) {
    PlanNode source = sort.source();
    if (source instanceof PlanNode.GroupHeads heads) {
      source = heads.sortedBy(sort.keys());
    } else if (source instanceof PlanNode.Group group && arriveInOrder(group, sort)) {
      source = group.endingAt(Math.min(wanted, Integer.MAX_VALUE) + FURTHER_GROUPS);
    }
    return new PlanNode.Sort(source, sort.keys(), wanted);
  }

  /** Returns whether the groups and their source are both sorted by the field of the only key. */
  private static boolean arriveInOrder(PlanNode.Group group, PlanNode.Sort sort) {
    if (group.keys().size() != 1 || !(group.source() instanceof PlanNode.OrderedRange members)) {
      return false;
    }
    Expression key = group.keys().getFirst();
    Expression field = key instanceof Expression.BucketStart start ? start.time() : key;
    PlanNode.SortKey first = sort.keys().getFirst();
    return (first.expression().equals(key) || first.expression().equals(field))
        && members
            .sort()
            .keys()
            .getFirst()
            .equals(new PlanNode.SortKey(field, first.isDescending()))
        && !group.hasInnerGroups();
  }
}
