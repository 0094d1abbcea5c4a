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
import io.defradb.objects.spi.DocumentStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A query on the collection of a store. */
class MappedQuery<T> implements Query<T> {
  final DocumentStore store;
  final ObjectLoader<T> loader;
  final ClassMapping<T> mapping;
  private final QueryPlan<T> plan;
  private final boolean skipsUnreadable;

  MappedQuery(
      DocumentStore store, ObjectLoader<T> loader, QueryPlan<T> plan, boolean skipsUnreadable) {
    this.skipsUnreadable = skipsUnreadable;
    this.store = store;
    this.loader = loader;
    this.mapping = loader.mapping;
    this.plan = plan;
  }

  private MappedQuery<T> with(QueryPlan<T> changed) {
    return new MappedQuery<>(store, loader, changed, skipsUnreadable);
  }

  @Override
  public Query<T> skipUnreadable() {
    return new MappedQuery<>(store, loader, plan, true);
  }

  /** Returns what a run does with an unreadable document: it fails, unless it is to skip it. */
  private Consumer<DefraException> unreadableTo(Consumer<DefraException> onSkipped) {
    return skipsUnreadable
        ? onSkipped
        : unreadable -> {
          throw unreadable;
        };
  }

  @Override
  public Query<T> where(Filter<T> filter) {
    Objects.requireNonNull(filter, "filter");
    return with(
        plan.withConditions(
            Stream.concat(plan.conditions().stream(), Condition.allOf(loader, filter).stream())));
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
    return with(plan.withOrder(Stream.concat(plan.order().stream(), Stream.of(key))));
  }

  @Override
  public Query<T> offset(int count) {
    return with(plan.withPage(count, plan.limit()));
  }

  @Override
  public Query<T> limit(int count) {
    return with(plan.withPage(plan.offset(), count));
  }

  @Override
  public Query<T> include(Property<T, ?> relation) {
    return with(plan.including(RelationCondition.require(mapping, relation)));
  }

  @Override
  public List<T> list() {
    return results(logged -> {}).stream().map(Loaded::object).toList();
  }

  @Override
  public List<DefraException> unreadable() {
    List<DefraException> failures = new ArrayList<>();
    new QueryRun<>(store, loader, plan.withPage(0, QueryPlan.UNLIMITED)).results(failures::add);
    return failures;
  }

  @Override
  public Optional<T> first() {
    return limit(Math.min(plan.limit(), 1)).list().stream().findFirst();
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
        plan.isPaged()
            ? list().stream().filter(it -> key.field().valueIn(it) != null).min(key)
            : with(plan.withOrder(Stream.of(key))).where(Filters.ne(property, null)).first();
    return first.map(property::get);
  }

  List<Loaded<T>> results(Consumer<DefraException> onSkipped) {
    return new QueryRun<>(store, loader, plan).results(unreadableTo(onSkipped));
  }

  @Override
  public long count() {
    return new QueryRun<>(store, loader, plan).count(unreadableTo(logged -> {}));
  }

  @Override
  public long deleteAll() {
    return Transactions.transact(
        store,
        transaction -> {
          List<Loaded<T>> found =
              new QueryRun<>(transaction, loader, plan).results(unreadableTo(logged -> {}));
          found.forEach(result -> transaction.delete(mapping.name(), result.row().docId()));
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
    if (!plan.isFilteredByDatabase() || plan.isPaged()) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED,
          "a synced query cannot have a limit, an offset, or a condition that runs in Java, such as matching() or a comparison of dates or relations",
          "Collection",
          mapping.name());
    }
    return new Selection(mapping.name(), new ObjectMapper().valueToTree(plan.filter()).toString());
  }
}
