package io.defradb.query.rule;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the index that would spare a filter, a sort or a grouping most of its rows. */
public final class IndexAdvice {
  private IndexAdvice() {}

  /** Returns texts such as {@code Reading(meter,at)}; empty if no further index can help. */
  public static List<String> of(PlanNode node) {
    RowSelection rows =
        RowSelection.of(node instanceof PlanNode.Group group ? group.source() : node);
    List<Integer> equal = new ArrayList<>();
    if (node instanceof PlanNode.Group group) {
      List<PlanNode.MemberUse> uses = GroupHeadsRule.limitedUses(rows, group);
      if (uses == null
          || uses.stream().map(it -> GroupHeadsRule.firstField(it.members())).distinct().count()
              != 1) {
        return List.of();
      }
      equal.addAll(GroupHeadsRule.keyFields(group));
      rows = uses.getFirst().members();
    }
    PlanNode.Scan scan = FilterRanges.scanOf(rows.input());
    if (rows.input() instanceof PlanNode.Related related
        && related.relation().isMany()
        && !related.relation().isEmbedded()) {
      scan = new PlanNode.Scan(related.relation().target(), false);
      equal.add(related.relation().keyIndex());
    }
    if (scan == null || scan.isDeletedShown()) {
      return List.of();
    }
    List<RowCondition> parts = Conjunction.parts(rows.condition());
    Set<String> advice = new LinkedHashSet<>();
    for (RowCondition branch :
        parts.size() == 1 && parts.getFirst() instanceof RowCondition.Any any
            ? any.parts()
            : List.of(rows.condition())) {
      missing(scan.collection(), equal, new FilterRanges(branch), GroupHeadsRule.firstField(rows))
          .ifPresent(advice::add);
    }
    return List.copyOf(advice);
  }

  /**
   * Returns an index on the fields with required values, and then on the sorted or a bounded field.
   */
  private static Optional<String> missing(
      CollectionVersion collection, List<Integer> given, FilterRanges filter, int sorted) {
    List<Integer> equal =
        Stream.concat(given.stream(), filter.listedFields().stream())
            .filter(it -> it >= 0)
            .distinct()
            .toList();
    List<Integer> next =
        (sorted < 0 ? filter.boundedFields() : List.of(sorted))
            .stream().filter(it -> it >= 0 && !equal.contains(it)).toList();
    List<Integer> fields = Stream.concat(equal.stream(), next.stream().limit(1)).toList();
    boolean exists =
        ValueRange.ordersOf(collection).stream()
            .anyMatch(order ->
                order.size() >= fields.size()
                    && order.subList(0, equal.size()).containsAll(equal)
                    && (next.isEmpty() || next.contains(order.get(equal.size()))));
    return exists || fields.isEmpty()
        ? Optional.empty()
        : Optional.of(
            fields.stream()
                .map(it -> collection.fields().get(it).name())
                .collect(Collectors.joining(",", collection.name() + "(", ")")));
  }
}
