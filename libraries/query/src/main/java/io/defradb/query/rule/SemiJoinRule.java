package io.defradb.query.rule;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A query optimizer rule for filters through relations. Once the matching related documents are
 * known, such a condition becomes a list of links or DocIDs, which the other rules can serve.
 */
final class SemiJoinRule {
  private SemiJoinRule() {}

  static PlanNode apply(RowSelection selection, PlanNode fallback) {
    if (!(selection.input() instanceof PlanNode.Scan scan) || scan.isDeletedShown()) {
      return fallback;
    }
    List<RowCondition.HasRelated> joins = new ArrayList<>();
    replace(
        selection.condition(),
        join -> {
          joins.add(join);
          return join;
        });
    if (joins.isEmpty()) {
      return fallback;
    }
    boolean isSortedInMemory = !RowSelection.of(fallback).keys().isEmpty();
    return new PlanNode.SemiJoin(
        scan.collection(),
        joins,
        isSortedInMemory ? Long.MAX_VALUE : selection.range().end(),
        keys -> {
          RowCondition bound = replace(selection.condition(), join -> listed(join, keys.get(join)));
          return PlanRules.rewriteDerived(
              new RowSelection(scan, List.of(bound), selection.keys(), selection.range()));
        },
        fallback);
  }

  private static RowCondition listed(RowCondition.HasRelated join, @Nullable List<Value> keys) {
    int field = join.relation().isPrimary() ? join.relation().keyIndex() : Expression.Field.DOC_ID;
    return keys == null
        ? join
        : RowCondition.oneOf(new Expression.Field(field, FieldKind.ID), keys);
  }

  /** Replaces the conditions that need a related document, outside of negations. */
  private static RowCondition replace(
      RowCondition condition, Function<RowCondition.HasRelated, RowCondition> by) {
    return switch (condition) {
      case RowCondition.All(var parts) ->
          new RowCondition.All(parts.stream().map(it -> replace(it, by)).toList());
      case RowCondition.Any(var parts) ->
          new RowCondition.Any(parts.stream().map(it -> replace(it, by)).toList());
      case RowCondition.HasRelated join when !join.isMetByNone() -> by.apply(join);
      default -> condition;
    };
  }
}
