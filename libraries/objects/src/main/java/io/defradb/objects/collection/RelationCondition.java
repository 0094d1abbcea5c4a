package io.defradb.objects.collection;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Filter;
import io.defradb.objects.Property;
import io.defradb.objects.ToOne;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedRelation;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compiles a filter on a relation. It first selects the related objects, and then compares DocIDs,
 * so every condition has the result that it has in the related collection.
 *
 * @param store {@code null} = the filter is only checked
 */
record RelationCondition<T>(
    ObjectLoader<T> loader, Filter<T> filter, @Nullable DocumentStore store) {
  /** The longest list that an index of the database serves. More DocIDs are compared in Java. */
  private static final int LISTED_MAX = 32_768;

  static <T> MappedRelation require(ClassMapping<T> mapping, Property<T, ?> property) {
    return mapping
        .relation(property)
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.INVALID_ARGUMENT,
                "the property is not a ToOne or a ToMany",
                "Collection",
                mapping.name()));
  }

  /** Returns nothing if the filter does not concern a relation. */
  @SuppressWarnings("unchecked") // Filters ties a relation to its class
  Optional<Condition<T>> compile() {
    if (filter instanceof Filter.Comparison<T> comparison) {
      return loader.mapping.relation(comparison.property()).map(link -> ofLinks(link, comparison));
    }
    return filter instanceof Filter.Matching<T> matching
            && matching.predicate() instanceof Filter.Related<?, ?> related
        ? Optional.of(ofObjects((Filter.Related<T, ?>) related))
        : Optional.empty();
  }

  private Condition<T> ofLinks(MappedRelation link, Filter.Comparison<T> comparison) {
    Set<String> docIds = new HashSet<>();
    boolean hasNull = false;
    for (Object operand : comparison.operands()) {
      if (!link.isToOne()
          || comparison.operator() != Filter.Operator.IN
          || !(operand == null || operand instanceof ToOne)) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "a ToOne can only equal ToOne.withId or null; use linksTo or hasAny for other conditions",
            "Field",
            link.name());
      }
      hasNull |= operand == null;
      if (store != null && operand instanceof ToOne<?> target) {
        docIds.addAll(loader.relations.docIdsWithDeleted(store, link, target));
      }
    }
    return among(link.linkField(), row -> Relations.linkIn(row, link), docIds, hasNull);
  }

  @SuppressWarnings("unchecked") // Filters ties a relation to the class of its filter
  private <R> Condition<T> ofObjects(Filter.Related<T, R> related) {
    MappedRelation relation = require(loader.mapping, related.relation());
    var target = (ObjectLoader<R>) loader.relations.target(relation);
    var plan =
        new QueryPlan<>(
            Condition.allOf(target, related.filter()), List.of(), Set.of(), 0, QueryPlan.UNLIMITED);
    Stream<Row> found =
        store == null
            ? Stream.empty()
            : new QueryRun<>(store, target, plan).results(logged -> {}).stream().map(Loaded::row);
    if (relation.isToOne()) {
      return among(
          relation.linkField(),
          row -> Relations.linkIn(row, relation),
          withPredecessors(target, found.map(Row::docId).toList()),
          false);
    }
    MappedRelation back = loader.relations.inverse(relation);
    return among(
        "_docID",
        row -> Optional.of(row.docId()),
        withSuccessors(
            found.flatMap(row -> Relations.linkIn(row, back).stream()).collect(Collectors.toSet())),
        false);
  }

  private Set<String> withPredecessors(ObjectLoader<?> target, List<String> docIds) {
    return store == null
        ? Set.of()
        : new RecreatedObjects(store, target.mapping).withPredecessors(docIds).keySet();
  }

  private Set<String> withSuccessors(Set<String> linked) {
    if (store == null) {
      return linked;
    }
    Set<String> missing = new HashSet<>(linked);
    new Requests(store)
        .byDocIds(loader.mapping.name(), Map.of(), linked)
        .forEach(row -> missing.remove(row.docId()));
    Set<String> all = new HashSet<>(linked);
    new RecreatedObjects(store, loader.mapping)
        .successors(missing, Map.of())
        .values()
        .forEach(row -> all.add(row.docId()));
    return all;
  }

  private Condition<T> among(
      String field, Function<Row, Optional<String>> docId, Set<String> docIds, boolean hasNull) {
    Map<String, ?> listed = Map.of(field, Map.of("_in", List.copyOf(docIds)));
    Map<String, ?> graphql =
        hasNull
            ? Map.of("_or", List.of(listed, Map.of(field, Collections.singletonMap("_eq", null))))
            : listed;
    return new Condition<>(
        filter,
        it -> docId.apply(it.row()).map(docIds::contains).orElse(hasNull),
        store == null || docIds.size() > LISTED_MAX ? null : graphql,
        List.of(),
        store == null);
  }
}
