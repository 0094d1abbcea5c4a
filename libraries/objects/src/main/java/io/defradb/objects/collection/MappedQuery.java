package io.defradb.objects.collection;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.Filter;
import io.defradb.objects.Filters;
import io.defradb.objects.Property;
import io.defradb.objects.Query;
import io.defradb.objects.Watch;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A query. The database evaluates the conditions and the order as far as it can, and Java evaluates
 * the rest.
 */
class MappedQuery<T> implements Query<T> {
  static final int UNLIMITED = Integer.MAX_VALUE;

  final DocumentStore store;
  final ClassMapping<T> mapping;
  private final List<Condition<T>> conditions;
  private final List<SortKey<T>> order;
  private final int offset;
  private final int limit;

  /** A result, with the values by which a watch recognizes a change. */
  record Result<T>(Row row, T object) {}

  MappedQuery(
      DocumentStore store,
      ClassMapping<T> mapping,
      List<Condition<T>> conditions,
      List<SortKey<T>> order,
      int offset,
      int limit) {
    if (offset < 0 || limit < 0) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "a limit or an offset is negative");
    }
    this.store = store;
    this.mapping = mapping;
    this.conditions = conditions;
    this.order = order;
    this.offset = offset;
    this.limit = limit;
  }

  @Override
  public Query<T> where(Filter<T> filter) {
    var all =
        Stream.concat(conditions.stream(), Condition.allOf(mapping, filter).stream()).toList();
    return new MappedQuery<>(store, mapping, all, order, offset, limit);
  }

  @Override
  public Query<T> orderBy(Property<T, ?> property) {
    return sorted(new SortKey<>(property, mapping.field(property), false));
  }

  @Override
  public Query<T> orderByDescending(Property<T, ?> property) {
    return sorted(new SortKey<>(property, mapping.field(property), true));
  }

  private Query<T> sorted(SortKey<T> key) {
    return new MappedQuery<>(
        store,
        mapping,
        conditions,
        Stream.concat(order.stream(), Stream.of(key)).toList(),
        offset,
        limit);
  }

  @Override
  public Query<T> offset(int count) {
    return new MappedQuery<>(store, mapping, conditions, order, count, limit);
  }

  @Override
  public Query<T> limit(int count) {
    return new MappedQuery<>(store, mapping, conditions, order, offset, count);
  }

  @Override
  public List<T> list() {
    return results().stream().map(Result::object).toList();
  }

  @Override
  public Optional<T> first() {
    return limit(Math.min(limit, 1)).list().stream().findFirst();
  }

  @Override
  public <V> Optional<V> min(Property<T, V> property) {
    return firstValue(property, false);
  }

  @Override
  public <V> Optional<V> max(Property<T, V> property) {
    return firstValue(property, true);
  }

  private <V> Optional<V> firstValue(Property<T, V> property, boolean isDescending) {
    var key = new SortKey<>(property, mapping.field(property), isDescending);
    Optional<T> first =
        offset > 0 || limit != UNLIMITED
            ? list().stream().filter(it -> key.field().valueIn(it) != null).min(key)
            : new MappedQuery<>(store, mapping, conditions, List.of(key), 0, 1)
                .where(Filters.ne(property, null))
                .first();
    return first.map(property::get);
  }

  List<Result<T>> results() {
    if (limit == 0) {
      return List.of(); // the database would read 0 as no limit
    }
    boolean isSorted =
        order.stream().allMatch(SortKey::isStoredInOrder)
            && order.stream().map(SortKey::field).noneMatch(this::hasUnsetPrimitive);
    boolean isPaged = isSorted && isFilteredByDatabase();
    String arguments =
        (isSorted && !order.isEmpty()
                ? " order: " + order.stream().map(SortKey::toGraphql).toList()
                : "")
            + (isPaged && offset > 0 ? " offset: " + offset : "")
            + (isPaged && limit != UNLIMITED ? " limit: " + limit : "");
    Stream<Result<T>> results =
        Row.select(store, mapping.name(), mapping.kinds(), filter(), arguments).stream()
            .map(row -> new Result<>(row, mapping.decode(row)))
            .filter(
                result ->
                    conditions.stream()
                        .allMatch(
                            next -> next.graphql() != null || next.java().test(result.object)));
    if (!isSorted) {
      results = results.sorted(Comparator.comparing(Result::object, this::compare));
    }
    return (isPaged ? results : results.skip(offset).limit(limit)).toList();
  }

  /**
   * Returns whether a document lacks a number that its object reads as 0. The database would sort
   * it before negative numbers.
   */
  private boolean hasUnsetPrimitive(MappedField field) {
    if (field.unsetValue() == null || field.isId()) {
      return false;
    }
    Map<String, ?> unset = field.filter(Collections.singletonMap("_eq", null));
    Map<String, ?> selected = filter().isEmpty() ? unset : Map.of("_and", List.of(filter(), unset));
    return !Row.select(store, mapping.name(), Map.of(), selected, "limit: 1").isEmpty();
  }

  private int compare(T left, T right) {
    return order.stream()
        .mapToInt(key -> key.compare(left, right))
        .filter(sign -> sign != 0)
        .findFirst()
        .orElse(0);
  }

  @Override
  public long count() {
    if (!isFilteredByDatabase()) {
      return results().size();
    }
    String request =
        "query($filter: %1$sFilterArg) { _count(%1$s: {filter: $filter}) }"
            .formatted(mapping.name());
    long all =
        Long.parseLong(
            String.valueOf(store.query(request, Map.of("filter", filter())).get("_count")));
    return Math.min(Math.max(0, all - offset), limit == UNLIMITED ? all : limit);
  }

  @Override
  public long deleteAll() {
    return Retries.transact(
        store,
        transaction -> {
          List<Result<T>> found =
              new MappedQuery<>(transaction, mapping, conditions, order, offset, limit).results();
          found.forEach(result -> transaction.delete(mapping.name(), result.row.docId()));
          return found.size();
        });
  }

  @Override
  public Watch watch(
      Consumer<? super List<T>> listener, Consumer<? super RuntimeException> onFailure) {
    return new QueryWatch<>(this, listener, onFailure).start();
  }

  @Override
  public Selection selection() {
    if (!isFilteredByDatabase() || offset > 0 || limit != UNLIMITED) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED,
          "a synced query cannot have a limit, an offset, or a condition that runs in Java, such as matching() or a comparison of dates",
          "Collection",
          mapping.name());
    }
    return new Selection(mapping.name(), new ObjectMapper().valueToTree(filter()).toString());
  }

  private boolean isFilteredByDatabase() {
    return conditions.stream().allMatch(condition -> condition.graphql() != null);
  }

  private Map<String, ?> filter() {
    List<? extends Map<String, ?>> all =
        conditions.stream().map(Condition::graphql).filter(Objects::nonNull).toList();
    return all.isEmpty() ? Map.of() : all.size() == 1 ? all.get(0) : Map.of("_and", all);
  }
}
