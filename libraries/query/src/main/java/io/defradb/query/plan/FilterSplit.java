package io.defradb.query.plan;

import io.defradb.request.Filter;
import io.defradb.request.Select;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Splits a query filter into parts that the query plan evaluates at different stages: conditions on
 * stored documents, on vector similarities, and on other computed values.
 */
record FilterSplit(
    @Nullable Filter ofDocuments,
    List<Filter.OnAlias> ofSimilarities,
    @Nullable Filter ofComputed) {

  /**
   * Splits a filter.
   *
   * @param similarities response names of the similarities
   */
  static FilterSplit of(@Nullable Filter filter, Set<String> similarities) {
    var documents = new ArrayList<Filter>();
    var similar = new ArrayList<Filter.OnAlias>();
    var computed = new ArrayList<Filter>();
    for (Filter part : filter == null ? List.<Filter>of() : filter.conjuncts().toList()) {
      if (part instanceof Filter.OnAlias alias && similarities.contains(alias.alias())) {
        similar.add(alias);
      } else {
        (isNamingAlias(part) ? computed : documents).add(part);
      }
    }
    return new FilterSplit(joined(documents), similar, joined(computed));
  }

  private static @Nullable Filter joined(List<Filter> parts) {
    return parts.isEmpty() ? null : parts.size() == 1 ? parts.getFirst() : new Filter.And(parts);
  }

  /** Returns whether the filter names a response name or the members of groups. */
  static boolean isNamingAlias(Filter filter) {
    return filter
        .leaves()
        .anyMatch(leaf ->
            leaf instanceof Filter.OnAlias
                || (leaf instanceof Filter.OnRelation related
                    && related.name().equals(Select.GROUP)));
  }
}
