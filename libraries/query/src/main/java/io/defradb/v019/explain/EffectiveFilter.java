package io.defradb.v019.explain;

import io.defradb.query.plan.Relations;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Drops the parts of a query's filter that the Go implementation of DefraDB (v0.19) leaves out of
 * its plan, only for {@code @explain} output. That version splits a filter for every join and every
 * computed field next to it and drops parts that are then empty.
 */
final class EffectiveFilter {
  private final Relations relations;

  EffectiveFilter(Relations relations) {
    this.relations = relations;
  }

  /** Returns the effective filter of {@code select}, a selection of {@code collection}. */
  @Nullable Filter of(CollectionVersion collection, Select select) {
    Filter filter = select.filter();
    if (filter == null) {
      return null;
    }
    boolean isJoined = !collection.isView() && isJoined(collection, select, filter);
    boolean isTakenApart =
        select.selections().stream().anyMatch(Similarity.class::isInstance)
            || (isJoined
                ? !isComplex(filter)
                : select.selections().stream().anyMatch(Aggregate.class::isInstance));
    return isTakenApart ? filter.without(leaf -> false) : filter;
  }

  private boolean isJoined(CollectionVersion collection, Select select, Filter filter) {
    return isAboutRelated(filter)
        || filter
            .leaves()
            .anyMatch(
                leaf -> leaf instanceof Filter.OnField field && isKey(collection, field.name()))
        || select.order().stream()
            .map(it -> it.path().getFirst())
            .anyMatch(it -> relations.find(collection, it).isPresent() || isKey(collection, it))
        || select.selections().stream().anyMatch(it -> isJoined(collection, it));
  }

  private boolean isJoined(CollectionVersion collection, Selection selection) {
    return switch (selection) {
      case Select select -> !select.name().equals(Select.GROUP);
      case Selection.Field field -> isKey(collection, field.name());
      case Aggregate aggregate ->
          aggregate.targets().stream()
              .anyMatch(it -> relations.find(collection, it.host()).isPresent());
      default -> false;
    };
  }

  /**
   * Returns whether the name is the key of a relation. It is read from the related document,
   * wherever it is stored.
   */
  private boolean isKey(CollectionVersion collection, String name) {
    int end = name.length() - Relations.KEY_SUFFIX.length();
    return name.endsWith(Relations.KEY_SUFFIX)
        && relations.find(collection, name.substring(0, end)).isPresent();
  }

  /**
   * Returns whether the filter tests related documents inside a nested condition. Such a filter is
   * not split.
   */
  private static boolean isComplex(Filter filter) {
    List<Filter> parts = filter instanceof Filter.And and ? and.parts() : List.of(filter);
    return parts.stream().anyMatch(it -> !(it instanceof Filter.Leaf) && isAboutRelated(it));
  }

  private static boolean isAboutRelated(Filter filter) {
    return filter.leaves().anyMatch(Filter.OnRelation.class::isInstance);
  }
}
