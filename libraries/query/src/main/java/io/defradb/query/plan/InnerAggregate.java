package io.defradb.query.plan;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Aggregate;
import io.defradb.request.Order;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.TimeBucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The aggregate that an outer one names as its field, as in {@code _sum(orders: {field: _sum})}. A
 * selection of the same list defines the inner aggregate and the keys of its groups. Only the
 * arguments of the outer aggregate choose the rows.
 *
 * @param outer the target of the outer aggregate
 * @param list the selection that contains the inner aggregate
 */
record InnerAggregate(Aggregate.Target outer, Select list, Aggregate aggregate) {

  /** The parts of a request that determine the values of an inner aggregate. */
  private record Definition(
      String function,
      Set<Aggregate.Target> targets,
      @Nullable Set<String> groupBy,
      @Nullable TimeBucket bucket,
      List<Selection> aliased,
      List<Definition> inner) {}

  /**
   * Finds the aggregate whose response name is the target's field, or else one with that function.
   *
   * @param siblings the selections alongside the outer aggregate
   * @throws DefraException INVALID_REQUEST if several match whose values can differ
   */
  static Optional<InnerAggregate> find(Aggregate.Target outer, List<Selection> siblings) {
    if (!outer.isOfAggregates()) {
      return Optional.empty();
    }
    var byName = new ArrayList<InnerAggregate>();
    var byFunction = new ArrayList<InnerAggregate>();
    for (Selection sibling : siblings) {
      if (sibling instanceof Select list && list.name().equals(outer.host())) {
        for (Selection selection : list.selections()) {
          if (selection instanceof Aggregate inner) {
            if (inner.responseName().equals(outer.field())) {
              byName.add(new InnerAggregate(outer, list, inner));
            } else if (inner.function().equals(outer.field())) {
              byFunction.add(new InnerAggregate(outer, list, inner));
            }
          }
        }
      }
    }
    List<InnerAggregate> matches = byName.isEmpty() ? byFunction : byName;
    if (matches.size() > 1
        && matches.stream().map(InnerAggregate::definition).distinct().count() > 1) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "an aggregate of aggregates matches different inner aggregates: give an alias to all"
              + " but the intended one",
          "Selections",
          String.join(", ", matches.stream().map(InnerAggregate::path).toList()));
    }
    return matches.stream().findFirst();
  }

  /** Returns a selection of the rows over which the outer aggregate runs. */
  Select rows() {
    return new Select(
        list.responseName(),
        list.name(),
        list.collection(),
        null,
        null,
        outer.filter(),
        order(),
        list.groupBy(),
        outer.page(),
        false,
        isNamingAlias() ? list.selections() : List.of(aggregate),
        list.bucket());
  }

  /** Returns the order of the rows, which matters only for a limit or an offset. */
  private List<Order> order() {
    return outer.page().isGiven() ? outer.order() : List.of();
  }

  private boolean isNamingAlias() {
    return (outer.filter() != null && FilterSplit.isNamingAlias(outer.filter()))
        || order().stream().anyMatch(key -> key.path().contains("_alias"));
  }

  private Definition definition() {
    return new Definition(
        aggregate.function(),
        Set.copyOf(aggregate.targets()),
        list.groupBy() == null ? null : Set.copyOf(list.groupBy()),
        list.bucket(),
        isNamingAlias() ? list.selections() : List.of(),
        aggregate.targets().stream()
            .flatMap(target -> find(target, list.selections()).stream())
            .map(InnerAggregate::definition)
            .toList());
  }

  private String path() {
    return list.responseName() + "." + aggregate.responseName();
  }
}
