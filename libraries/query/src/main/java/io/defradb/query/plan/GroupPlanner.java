package io.defradb.query.plan;

import io.defradb.request.Aggregate;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of the query planner that plans {@code groupBy} and the {@code _group} selections that
 * return each group's members. Each group selects its own members, or a selection of {@code _group}
 * runs once over the members of all groups, and its rows are then assigned to their groups. In the
 * second case the first selection decides the order of the groups: its rows and those of the source
 * alternate.
 */
final class GroupPlanner {
  private final PlanContext context;
  private final SelectPlanner selects;
  private final Map<Select, Members> members = new IdentityHashMap<>();

  GroupPlanner(PlanContext context, SelectPlanner selects) {
    this.context = context;
    this.selects = selects;
  }

  /**
   * A planned selection of members.
   *
   * @param slot where a group stores the rows assigned to it
   * @param aliases the selected values by response name
   */
  private record Members(int slot, Map<String, Expression> aliases) {}

  /** Adds the grouping of {@code select} to a pipeline. */
  void group(
      Pipeline pipeline,
      CollectionVersion collection,
      Select select,
      Map<String, Expression> aliases) {
    List<String> groupBy = select.groupBy() == null ? List.of() : select.groupBy();
    var keys = new ArrayList<Expression>();
    for (String name : groupBy) {
      keys.add(selects.fields().groupKey(collection, name));
    }
    List<PlanNode.GroupSelection> groupSelections =
        context.semantics().areGroupsSelectedTogether()
            ? groupSelections(collection, select.selections(), groupBy)
            : List.of();
    pipeline.group(keys, GroupRequirements.of(select.selections(), aliases), groupSelections);
  }

  private List<PlanNode.GroupSelection> groupSelections(
      CollectionVersion collection, List<Selection> selections, List<String> groupBy) {
    var groupSelections = new ArrayList<PlanNode.GroupSelection>();
    boolean isFirst = true;
    for (Selection selection : selections) {
      if (selection instanceof Select inner && Grouping.isGroup(inner)) {
        if (!isPlain(inner)) {
          PlanNode rows = ofAll(collection, inner, groupBy);
          groupSelections.add(
              new PlanNode.GroupSelection(members(collection, inner).slot(), rows, isFirst));
        }
        isFirst = false;
      }
    }
    PlanNode firstRows = isFirst ? takenByAggregate(collection, selections) : null;
    if (firstRows != null) {
      groupSelections.add(new PlanNode.GroupSelection(context.nextSlot(), firstRows, true));
    }
    return groupSelections;
  }

  /** Returns whether {@code inner} selects all members in their original order. */
  private static boolean isPlain(Select inner) {
    return inner.groupBy() == null
        && inner.filter() == null
        && inner.docIds() == null
        && inner.order().isEmpty()
        && inner.selections().stream().noneMatch(Similarity.class::isInstance);
  }

  /** Plans the rows of {@code inner} over the members of all enclosing groups together. */
  private PlanNode ofAll(CollectionVersion collection, Select inner, List<String> groupBy) {
    Select whole = inner;
    if (inner.groupBy() != null) {
      var keys = new LinkedHashSet<>(inner.groupBy());
      keys.addAll(groupBy);
      whole = inner.groupedBy(List.copyOf(keys));
    }
    Pipeline rows =
        selects.unlimited(
            selects.restricted(new PlanNode.GroupMembers(), inner.docIds()),
            collection,
            whole,
            members(collection, inner).aliases());
    return context.rewrite(rows.rows());
  }

  /**
   * Returns the members that the first aggregate uses if no members are selected; null for all
   * members in their original order.
   */
  private @Nullable PlanNode takenByAggregate(
      CollectionVersion collection, List<Selection> selections) {
    for (Selection selection : selections) {
      if (selection instanceof Aggregate aggregate) {
        for (Aggregate.Target target : aggregate.targets()) {
          if (target.host().equals(Select.GROUP)) {
            PlanNode firstRows =
                selects.aggregates().membersTaken(collection, aggregate, target).rows();
            return firstRows instanceof PlanNode.GroupMembers ? null : context.rewrite(firstRows);
          }
        }
      }
    }
    return null;
  }

  private Members members(CollectionVersion collection, Select select) {
    Members existing = members.get(select);
    if (existing == null) {
      Grouping.check(select.groupBy(), select.selections());
      existing = new Members(context.nextSlot(), selects.aliases(collection, select.selections()));
      members.put(select, existing);
    }
    return existing;
  }

  /** Plans the rows that one group returns for {@code select}, a selection of its members. */
  SelectPlan selection(CollectionVersion collection, Select select) {
    if (!context.semantics().areGroupsSelectedTogether()) {
      PlanNode all = selects.restricted(new PlanNode.GroupMembers(), select.docIds());
      return selects.over(all, collection, select);
    }
    Members groupMembers = members(collection, select);
    var pipeline =
        new Pipeline(
            isPlain(select)
                ? new PlanNode.GroupMembers()
                : new PlanNode.GroupSelectionRows(groupMembers.slot()));
    pipeline.limit(context.semantics().range(select.page())); // a limit applies to each group
    return new SelectPlan(
        pipeline.rows(),
        selects.outputs().of(collection, select.selections(), groupMembers.aliases()));
  }
}
