package io.defradb.v019.query;

import io.defradb.query.plan.FieldResolver;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Order;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a GraphQL aggregate, such as {@code _count}, reuse the rows of a similar selection in the
 * same query, as the Go implementation of DefraDB (v0.19) does. That version reads a list once for
 * all selections and aggregates that seem alike.
 */
final class AggregatedSelection {
  private static final String ALIAS = "_alias";
  private static final String AVERAGE = "_avg";

  private AggregatedSelection() {}

  /**
   * Returns the sibling selection with the same filter, order and limit if its rows differ from
   * those of the target: groups, or only some documents.
   */
  static Optional<Select> of(
      Aggregate aggregate, Aggregate.Target target, List<Selection> siblings) {
    return selections(target.host(), siblings)
        .filter(
            it ->
                Objects.equals(orNull(it.filter()), orNull(target.filter()))
                    && Objects.equals(it.writtenOrder(), target.writtenOrder())
                    && UnsignedPages.areAlike(it.page(), target.page()))
        .findFirst()
        .filter(it -> it.groupBy() != null || it.docIds() != null)
        .filter(it -> !aggregate.function().equals(AVERAGE));
  }

  private static Stream<Select> selections(String name, List<Selection> siblings) {
    return siblings.stream()
        .filter(Select.class::isInstance)
        .map(Select.class::cast)
        .filter(it -> it.name().equals(name));
  }

  /** Treats an empty filter as none. */
  private static @Nullable Filter orNull(@Nullable Filter filter) {
    return filter instanceof Filter.And and && and.parts().isEmpty() ? null : filter;
  }

  /**
   * Validates the relations that an aggregate's order uses. If a sibling selects the same list or
   * aggregated it earlier, only the relations that are named there can be used.
   *
   * @throws io.defradb.error.DefraException INVALID_REQUEST for any other: {@code field or alias
   *     not found. Name: x}
   */
  static void requireNamedRelations(
      Aggregate aggregate, Aggregate.Target target, List<Selection> siblings) {
    for (Order order : target.order()) {
      String first = order.path().get(0);
      boolean isThrough = order.path().size() > 1 && !first.equals(ALIAS);
      if (isThrough && !isKnown(first, aggregate, target.host(), siblings)) {
        throw FieldResolver.notFound(first);
      }
    }
  }

  private static boolean isKnown(
      String relation, Aggregate aggregate, String host, List<Selection> siblings) {
    Optional<Select> selected = selections(host, siblings).findFirst();
    if (selected.isPresent()) {
      Select select = selected.get();
      return select.selections().stream()
              .anyMatch(it -> it instanceof Select inner && inner.name().equals(relation))
          || isNamed(relation, select.filter(), select.order());
    }
    for (Selection sibling : siblings) {
      if (sibling == aggregate) {
        return true;
      }
      if (sibling instanceof Aggregate other) {
        for (Aggregate.Target target : other.targets()) {
          if (target.host().equals(host)) {
            return isNamed(relation, target.filter(), target.order());
          }
        }
      }
    }
    return true;
  }

  private static boolean isNamed(String relation, @Nullable Filter filter, List<Order> orders) {
    return orders.stream().anyMatch(it -> it.path().size() > 1 && it.path().get(0).equals(relation))
        || (filter != null
            && filter
                .leaves()
                .anyMatch(
                    leaf ->
                        leaf instanceof Filter.OnRelation related
                            && related.name().equals(relation)));
  }
}
