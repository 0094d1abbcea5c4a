package io.defradb.request;

import io.defradb.request.Filter.Condition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate field of a parsed GraphQL query, such as {@code _count} or {@code _sum}, with the
 * lists that it aggregates. A list is related documents, {@code _group}, an array field, {@code
 * _version} or {@code links}. Several targets are aggregated together.
 *
 * @param function {@code _count}, {@code _sum}, {@code _avg}, {@code _min}, {@code _max}
 */
public record Aggregate(String responseName, String function, List<Target> targets)
    implements Selection {

  /**
   * A list to aggregate, with its filter, order and page.
   *
   * @param host name of the list: relation, {@code _group} or array field; a collection at the top
   *     level
   * @param field name of the aggregated number in each element; null for {@code _count} and arrays
   * @param elementFilter condition on the elements of an array field; null for none
   * @param writtenOrder the order; null if not given, see {@link Select}
   */
  public record Target(
      String host,
      @Nullable String field,
      @Nullable Filter filter,
      @Nullable Condition elementFilter,
      @Nullable List<Order> writtenOrder,
      Page page) {
    public Target {
      writtenOrder = writtenOrder == null ? null : List.copyOf(writtenOrder);
    }

    /**
     * Returns whether the target aggregates the results of another aggregate, whose names start
     * with an underscore.
     */
    public boolean isOfAggregates() {
      return field != null && field.startsWith("_");
    }

    /** Returns the equivalent selection of the list, without members, for explanations. */
    public Select selected() {
      return new Select(
          host, host, host, null, null, filter, writtenOrder, null, page, false, List.of());
    }

    /** Returns the sort order; empty if none is given. */
    public List<Order> order() {
      return writtenOrder == null ? List.of() : writtenOrder;
    }
  }

  public Aggregate {
    targets = List.copyOf(targets);
  }
}
