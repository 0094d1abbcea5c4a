package io.defradb.objects.collection;

import io.defradb.error.DefraException;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One run of a query. The database evaluates the conditions and the order as far as it can, and
 * Java evaluates the rest.
 */
final class QueryRun<T> {
  private final DocumentStore store;
  private final ObjectLoader<T> loader;
  private final QueryPlan<T> plan;

  QueryRun(DocumentStore store, ObjectLoader<T> loader, QueryPlan<T> given) {
    this.store = store;
    this.loader = loader;
    store.scope().ifPresent(scope -> scope.noteQuery(loader.mapping.name()));
    List<Condition<T>> resolved =
        given.conditions().stream().map(it -> it.resolve(loader, store)).toList();
    QueryPlan<T> certain =
        given.withConditions(
            resolved.stream()
                .filter(it ->
                    it.fields().stream()
                        .noneMatch(field -> field.isReinterpreted() || isDefaulted(field))));
    this.plan =
        given.withConditions(
            resolved.stream()
                .map(it ->
                    it.graphql() != null
                            && it.fields().stream()
                                .anyMatch(field ->
                                    field.isReinterpreted()
                                        || (isDefaulted(field)
                                            && differsFromStored(field, certain)))
                        ? it.inJava()
                        : it));
  }

  private boolean isDefaulted(MappedField field) {
    return loader.mapping.absent().defaulted().contains(field.outermost().name());
  }

  /**
   * Returns whether a selected document lacks a field, or has it under a former name, so that its
   * object has a value that the database cannot compare.
   */
  private boolean differsFromStored(MappedField field, QueryPlan<T> selection) {
    String name = field.outermost().name();
    if (field.kind().isArray() // no filter selects an unset list
        || loader.mapping.absent().aliases().entrySet().stream()
            .anyMatch(alias ->
                alias.getValue().equals(name)
                    && loader.fields(store).containsKey(alias.getKey()))) {
      return true;
    }
    Map<String, ?> unset = Map.of(name, Collections.singletonMap("_eq", null));
    Map<String, ?> selected =
        selection.filter().isEmpty() ? unset : Map.of("_and", List.of(selection.filter(), unset));
    return !Row.select(store, loader.mapping.name(), Map.of(), selected, "limit: 1").isEmpty();
  }

  List<Loaded<T>> results(Consumer<DefraException> onUnreadable) {
    if (plan.limit() == 0) {
      return List.of();
    }
    boolean isSorted =
        plan.order().stream().allMatch(SortKey::isStoredInOrder)
            && plan.order().stream()
                .map(SortKey::field)
                .noneMatch(field ->
                    (isDefaulted(field) || (field.unsetValue() != null && !field.isId()))
                        && differsFromStored(field, plan));
    String order =
        isSorted && !plan.order().isEmpty()
            ? " order: " + plan.order().stream().map(SortKey::toGraphql).toList()
            : "";
    if (isSorted && plan.isFilteredByDatabase() && plan.isPaged()) {
      return page(order, onUnreadable);
    }
    Stream<Loaded<T>> results =
        loader
            .load(store, select(order, 0, QueryPlan.UNLIMITED), plan.included(), onUnreadable)
            .stream()
            .filter(result ->
                plan.conditions().stream()
                    .allMatch(next -> next.graphql() != null || next.java().test(result)));
    return (isSorted
            ? results
            : results.sorted(Comparator.comparing(Loaded::object, this::compare)))
        .skip(plan.offset())
        .limit(plan.limit())
        .toList();
  }

  /** Reads a page in the order of the database. Unreadable documents take no place in it. */
  private List<Loaded<T>> page(String order, Consumer<DefraException> onUnreadable) {
    int skipped = loader.hasOmitted() ? 0 : plan.offset();
    long needed = (long) plan.offset() - skipped + plan.limit();
    for (long count = needed; ; count *= 2) {
      List<Row> rows = select(order, skipped, count);
      List<Loaded<T>> objects = loader.load(store, rows, plan.included(), onUnreadable);
      if (objects.size() >= needed || rows.size() < count) {
        return objects.stream().skip(plan.offset() - skipped).limit(plan.limit()).toList();
      }
    }
  }

  private List<Row> select(String order, int offset, long limit) {
    return Row.select(
        store,
        loader.mapping.name(),
        loader.fields(store),
        plan.filter(),
        order
            + (offset > 0 ? " offset: " + offset : "")
            + (limit < QueryPlan.UNLIMITED ? " limit: " + limit : ""));
  }

  private int compare(T left, T right) {
    return plan.order().stream()
        .mapToInt(key -> key.compare(left, right))
        .filter(sign -> sign != 0)
        .findFirst()
        .orElse(0);
  }

  long count(Consumer<DefraException> onUnreadable) {
    if (!plan.isFilteredByDatabase()) {
      return results(onUnreadable).size();
    }
    String request =
        "query($filter: %1$sFilterArg) { _count(%1$s: {filter: $filter}) }"
            .formatted(loader.mapping.name());
    long all =
        Long.parseLong(
            String.valueOf(store.query(request, Map.of("filter", plan.filter())).get("_count")));
    return Math.min(
        Math.max(0, all - plan.offset()), plan.limit() == QueryPlan.UNLIMITED ? all : plan.limit());
  }
}
