package io.defradb.query.plan;

import io.defradb.document.FieldKind;
import io.defradb.request.Filter;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import io.defradb.request.TimeBucket;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of the query planner that plans {@code groupBy}, and what each group keeps of its
 * members for its {@code _group} selections and aggregates.
 */
final class GroupPlanner {

  private final PlanContext context;
  private final SelectPlanner selects;
  private final Map<Select, PlanNode.MemberUse> listed = new IdentityHashMap<>();

  GroupPlanner(PlanContext context, SelectPlanner selects) {
    this.context = context;
    this.selects = selects;
  }

  /**
   * Plans the grouping of {@code select}.
   *
   * @param ofGroups the filter of the groups
   * @param order the order of the groups
   */
  PlanNode.Group group(
      PlanNode source,
      CollectionVersion collection,
      Select select,
      Map<String, Expression> aliases,
      @Nullable Filter ofGroups,
      List<PlanNode.SortKey> order) {
    List<Expression> keys = keys(collection, select);
    List<PlanNode.MemberUse> uses = aggregates(select.selections(), aliases);
    for (Selection selection : select.selections()) {
      if (selection instanceof Select inner && Grouping.isGroup(inner)) {
        uses.add(listed(collection, inner));
      }
    }
    List<Expression> sorted = order.stream().map(PlanNode.SortKey::expression).toList();
    // Inner groups with equal keys tie across the enclosing groups.
    boolean isSortedAfter =
        !(RowSelection.of(source).input() instanceof PlanNode.GroupMembers)
            && keys.stream().allMatch(key -> key.isExactField() && sorted.contains(key));
    boolean isLastMemberUsed =
        select.selections().stream().anyMatch(Similarity.class::isInstance)
            || (ofGroups != null && !ofGroups.leaves().allMatch(FilterSplit::isNamingAlias))
            || !sorted.stream()
                .allMatch(it -> it instanceof Expression.Aggregated || keys.contains(it.origin()));
    return new PlanNode.Group(source, keys, uses, isSortedAfter, isLastMemberUsed, 0);
  }

  private List<Expression> keys(CollectionVersion collection, Select select) {
    TimeBucket bucket = select.bucket();
    List<Expression> keys = new ArrayList<>();
    for (String name : Objects.requireNonNull(select.groupBy())) {
      Expression key = selects.fields().groupKey(collection, name);
      keys.add(
          bucket != null
                  && key instanceof Expression.Field time
                  && time.valueKind() == FieldKind.DATE_TIME
              ? new Expression.BucketStart(time, bucket)
              : key);
    }
    if (bucket != null && keys.stream().noneMatch(Expression.BucketStart.class::isInstance)) {
      throw TimeBucket.withoutTime();
    }
    return keys;
  }

  /** Returns the uses of members by the aggregates among some selections. */
  static List<PlanNode.MemberUse> aggregates(
      List<Selection> selections, Map<String, Expression> aliases) {
    List<PlanNode.MemberUse> uses = new ArrayList<>();
    for (Selection selection : selections) {
      if (aliases.get(selection.responseName()) instanceof Expression.Aggregated aggregate) {
        for (AggregateTarget target : aggregate.targets()) {
          if (target instanceof AggregateTarget.Rows rows && rows.isOfMembers()) {
            uses.add(
                new PlanNode.MemberUse(aggregate.slot(), RowSelection.of(rows.rows()), aggregate));
          }
        }
      }
    }
    return uses;
  }

  private PlanNode.MemberUse listed(CollectionVersion collection, Select select) {
    PlanNode.MemberUse use = listed.get(select);
    if (use == null) {
      Grouping.check(select.groupBy(), select.selections());
      PlanNode leaf = selects.restricted(new PlanNode.GroupMembers(), select.docIds());
      Pipeline members =
          selects
              .unlimited(leaf, collection, select, selects.aliases(collection, select.selections()))
              .limit(RowRange.of(select.page()));
      use = new PlanNode.MemberUse(context.nextSlot(), RowSelection.of(members.rows()), null);
      listed.put(select, use);
    }
    return use;
  }

  /** Plans the rows that one group returns for {@code select}, a selection of its members. */
  SelectPlan selection(CollectionVersion collection, Select select) {
    return new SelectPlan(
        new PlanNode.GroupSelectionRows(listed(collection, select).slot()),
        selects
            .outputs()
            .of(collection, select.selections(), selects.aliases(collection, select.selections())));
  }
}
