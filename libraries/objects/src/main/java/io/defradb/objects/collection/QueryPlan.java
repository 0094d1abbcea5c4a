package io.defradb.objects.collection;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.mapping.MappedRelation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The parts of a query, independent of a store. */
record QueryPlan<T>(
    List<Condition<T>> conditions,
    List<SortKey<T>> order,
    Set<MappedRelation> included,
    int offset,
    int limit) {
  static final int UNLIMITED = Integer.MAX_VALUE;

  QueryPlan {
    if (offset < 0 || limit < 0) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "a limit or an offset is negative");
    }
  }

  QueryPlan<T> withConditions(Stream<Condition<T>> all) {
    return new QueryPlan<>(all.toList(), order, included, offset, limit);
  }

  QueryPlan<T> withOrder(Stream<SortKey<T>> all) {
    return new QueryPlan<>(conditions, all.toList(), included, offset, limit);
  }

  QueryPlan<T> including(MappedRelation relation) {
    return new QueryPlan<>(
        conditions,
        order,
        Stream.concat(included.stream(), Stream.of(relation)).collect(Collectors.toSet()),
        offset,
        limit);
  }

  QueryPlan<T> withPage(int start, int count) {
    return new QueryPlan<>(conditions, order, included, start, count);
  }

  boolean isPaged() {
    return offset > 0 || limit != UNLIMITED;
  }

  boolean isFilteredByDatabase() {
    return conditions.stream().allMatch(condition -> condition.graphql() != null);
  }

  /** Returns the conditions that the database evaluates. */
  Map<String, ?> filter() {
    List<? extends Map<String, ?>> all =
        conditions.stream().map(Condition::graphql).filter(Objects::nonNull).toList();
    return all.isEmpty() ? Map.of() : all.size() == 1 ? all.getFirst() : Map.of("_and", all);
  }
}
