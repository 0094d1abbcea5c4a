package io.defradb.v019.explain;

import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A query filter split as the Go implementation's query plan splits it, only for GraphQL
 * {@code @explain} output: one part for the scan, one for after the joins. Conditions on computed
 * values are in neither part: the nodes that compute these values test them.
 *
 * @param scanned the part that the scan tests
 * @param joined the part that the select node tests after the joins
 */
record RowFilter(@Nullable Filter scanned, @Nullable Filter joined) {

  static RowFilter of(@Nullable Filter filter, List<Selection> selections) {
    Filter ofRows = ofRows(filter, selections);
    return isComplex(filter)
        ? new RowFilter(null, filter)
        : new RowFilter(part(ofRows, false), part(ofRows, true));
  }

  /**
   * Returns the filter without conditions on computed values. One that tests related documents in a
   * nested condition stays whole.
   */
  static @Nullable Filter ofRows(@Nullable Filter filter, List<Selection> selections) {
    Set<String> computed = new HashSet<>();
    for (Selection selection : selections) {
      if (selection instanceof Aggregate || selection instanceof Similarity) {
        computed.add(selection.responseName());
      }
    }
    return filter == null || computed.isEmpty() || isComplex(filter)
        ? filter
        : filter.without(it -> it instanceof Filter.OnAlias on && computed.contains(on.alias()));
  }

  /** Returns the conditions on related documents if {@code isRelated}, otherwise all others. */
  static @Nullable Filter part(@Nullable Filter filter, boolean isRelated) {
    List<Filter> parts =
        parts(filter).stream().filter(it -> isAboutRelated(it) == isRelated).toList();
    return parts.isEmpty() ? null : new Filter.And(parts);
  }

  static List<Filter> parts(@Nullable Filter filter) {
    if (filter == null) {
      return List.of();
    }
    return filter instanceof Filter.And and ? and.parts() : List.of(filter);
  }

  /**
   * Returns whether related documents are tested inside a nested condition. Then the select node
   * tests the whole filter.
   */
  static boolean isComplex(@Nullable Filter filter) {
    return parts(filter).stream()
        .anyMatch(it -> isAboutRelated(it) && !(it instanceof Filter.OnRelation));
  }

  private static boolean isAboutRelated(Filter filter) {
    return filter.leaves().anyMatch(Filter.OnRelation.class::isInstance);
  }

  /** Returns the conditions on the value that is computed as {@code alias}; null without one. */
  static @Nullable Filter onAlias(@Nullable Filter filter, String alias) {
    return filter == null
        ? null
        : filter.without(it -> !(it instanceof Filter.OnAlias on && on.alias().equals(alias)));
  }
}
