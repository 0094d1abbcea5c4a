package io.defradb.v019.explain;

import io.defradb.request.Filter;
import io.defradb.request.Order;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The secondary index, if any, that the Go implementation would choose for a scan's filter and sort
 * order, used only for GraphQL {@code @explain} output.
 *
 * @param index the index to read if the filter or the order allow it; null for none
 * @param filter the filter that the scan tests
 * @param ordering the order in which the rows are wanted
 */
record IndexChoice(
    @Nullable IndexDescription index, @Nullable Filter filter, List<Order> ordering) {

  /** The ways in which the order of an index can match the requested order. */
  enum Fit {
    NONE,
    FORWARDS,
    BACKWARDS
  }

  /**
   * Chooses the first index by name that starts with a field of the filter, otherwise the first
   * that starts with the field to order by.
   *
   * @param scanned the part of {@code filter} that the scan tests; null if the joins test all of it
   */
  static IndexChoice of(
      CollectionVersion collection,
      @Nullable Filter scanned,
      @Nullable Filter filter,
      List<Order> ordering) {
    TreeSet<String> names = fields(scanned == null ? null : filter);
    IndexDescription index =
        collection.indexes().stream()
            .filter(it -> names.contains(it.fields().getFirst().name()))
            .min(Comparator.comparing(IndexDescription::name))
            .orElse(null);
    if (index == null && !ordering.isEmpty()) {
      index = on(collection, ordering.getFirst().path().getFirst());
    }
    return new IndexChoice(index, scanned, ordering);
  }

  /**
   * Returns how the related documents are found if a join starts with them, because an index of
   * theirs serves the filter or the order; null if it starts with the selected documents.
   *
   * @param joined filter that the select node tests after the join
   */
  static @Nullable IndexChoice ofRelated(
      CollectionVersion collection, Joins.Join join, @Nullable Filter joined, List<Order> order) {
    if (join.otherSide(collection).isEmpty()) {
      return null;
    }
    CollectionVersion target = join.relation().target();
    String name = join.relation().name();
    if (!RowFilter.isComplex(joined)) {
      List<Filter> inner = new ArrayList<>();
      for (Filter part : RowFilter.parts(joined)) {
        if (part instanceof Filter.OnRelation related && related.name().equals(name)) {
          inner.add(related.filter());
        }
      }
      Filter whole = inner.size() == 1 ? inner.getFirst() : new Filter.And(inner);
      for (String field : fields(whole)) {
        IndexDescription index = on(target, field);
        if (index != null) {
          return new IndexChoice(index, whole, List.of());
        }
      }
    }
    if (order.isEmpty()
        || order.getFirst().path().size() < 2
        || !name.equals(order.getFirst().path().get(0))) {
      return null;
    }
    List<String> rest = order.getFirst().path().subList(1, order.getFirst().path().size());
    IndexDescription index = on(target, rest.getFirst());
    return index == null
        ? null
        : new IndexChoice(index, null, List.of(new Order(rest, order.getFirst().isDescending())));
  }

  /** Returns the names of the collection's own fields that a filter tests. */
  static TreeSet<String> fields(@Nullable Filter filter) {
    var names = new TreeSet<String>();
    if (filter != null) {
      filter
          .leaves()
          .filter(Filter.OnField.class::isInstance)
          .forEach(it -> names.add(((Filter.OnField) it).name()));
    }
    return names;
  }

  /** Returns the first index that starts with the field. */
  static @Nullable IndexDescription on(CollectionVersion collection, String fieldName) {
    return collection.indexes().stream()
        .filter(index -> index.fields().getFirst().name().equals(fieldName))
        .findFirst()
        .orElse(null);
  }

  Fit fit() {
    if (index == null || ordering.isEmpty() || ordering.size() > index.fields().size()) {
      return Fit.NONE;
    }
    int against = 0;
    for (int i = 0; i < ordering.size(); i++) {
      IndexDescription.IndexedField field = index.fields().get(i);
      if (!ordering.get(i).path().equals(List.of(field.name()))) {
        return Fit.NONE;
      }
      if (ordering.get(i).isDescending() != field.isDescending()) {
        against++;
      }
    }
    return against == 0 ? Fit.FORWARDS : against == ordering.size() ? Fit.BACKWARDS : Fit.NONE;
  }
}
