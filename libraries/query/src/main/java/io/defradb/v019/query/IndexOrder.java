package io.defradb.v019.query;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.ComparisonRules;
import io.defradb.query.filter.FieldTests;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.FieldResolver;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Relation;
import io.defradb.query.plan.Relations;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowOrder;
import io.defradb.request.Filter;
import io.defradb.request.Filter.Condition;
import io.defradb.request.Order;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Computes sort keys for a query on indexed fields, so that its rows come in the same order as in
 * the Go implementation of DefraDB (v0.19). That version returns rows in the order of the secondary
 * index that it reads. The rules are:
 *
 * <ul>
 *   <li>If a filter names the first field of an index, rows follow that index, and equal values
 *       their DocIDs. If the request orders by the index backwards, all of it is reversed. {@code
 *       _in} returns rows in the order of its list. If several such fields are named, the first one
 *       of the collection counts.
 *   <li>If a filter names an indexed field of a related document, rows follow that index and then
 *       that document, the first one of many.
 *   <li>Otherwise, if the order names fields of an index in its directions, ties follow the rest of
 *       the index and the DocID; all are reversed if the directions are.
 * </ul>
 *
 * <p>The result is a list of sort keys, so the order is the same whether or not the index is read.
 * An index on JSON sorts by the tested leaf, one on an array by the first matching element.
 */
final class IndexOrder implements RowOrder {
  private final Relations relations;
  private final FieldResolver fieldResolver;
  private final BiFunction<CollectionVersion, Filter, RowCondition> conditions;
  private final ComparisonRules comparisons;

  IndexOrder(
      Relations relations,
      FieldResolver fieldResolver,
      BiFunction<CollectionVersion, Filter, RowCondition> conditions,
      ComparisonRules comparisons) {
    this.relations = relations;
    this.fieldResolver = fieldResolver;
    this.conditions = conditions;
    this.comparisons = comparisons;
  }

  @Override
  public List<PlanNode.SortKey> keys(
      CollectionVersion collection, @Nullable Filter filter, List<Order> order) {
    Served served = served(collection, filter);
    if (served == null) {
      return ofOrder(collection, order).orElse(List.of());
    }
    List<PlanNode.SortKey> backwards =
        backwards(collection, served.part(), order).orElse(List.of());
    return backwards.isEmpty() ? served.keys() : backwards;
  }

  /** Returns whether an index already returns the rows in the requested {@code order}. */
  @Override
  public boolean isGiven(CollectionVersion collection, @Nullable Filter filter, List<Order> order) {
    Served served = served(collection, filter);
    return served == null
        ? ofOrder(collection, order).isPresent()
        : backwards(collection, served.part(), order).isPresent();
  }

  /** The part of a filter that an index answers, and the order of its rows. */
  private record Served(Filter part, List<PlanNode.SortKey> keys) {}

  private @Nullable Served served(CollectionVersion collection, @Nullable Filter filter) {
    List<Filter> parts = parts(filter);
    for (CollectionField field : collection.fields()) {
      for (Filter part : parts) {
        Optional<List<PlanNode.SortKey>> keys = ofFilter(collection, field.name(), part);
        if (keys.isPresent()) {
          return new Served(part, keys.get());
        }
      }
    }
    return null;
  }

  /**
   * Returns the keys to sort by before rows are grouped. If an index already has the requested
   * order, its rows are grouped in that order.
   */
  @Override
  public List<PlanNode.SortKey> ofGroups(
      CollectionVersion collection, @Nullable Filter filter, List<Order> order) {
    List<PlanNode.SortKey> rest = keys(collection, filter, order);
    if (rest.equals(keys(collection, filter, List.of()))) {
      return rest;
    }
    var keys = new ArrayList<PlanNode.SortKey>();
    for (Order it : order) {
      keys.add(
          new PlanNode.SortKey(
              fieldResolver.of(collection, it.path().getFirst()), it.isDescending()));
    }
    keys.addAll(rest);
    return keys;
  }

  /** Returns the parts of a conjunction, flattened, without those that use no index. */
  private static List<Filter> parts(@Nullable Filter filter) {
    return filter == null
        ? List.of()
        : filter
            .conjuncts()
            .filter(it -> !(it instanceof Filter.OnField field && isOfNone(field)))
            .toList();
  }

  /**
   * Returns the keys of an index that is read in the requested order. Empty if the filter has a
   * list.
   */
  private Optional<List<PlanNode.SortKey>> backwards(
      CollectionVersion collection, Filter part, List<Order> order) {
    return part instanceof Filter.OnField field
            && listed(field.condition()) == null
            && !order.isEmpty()
            && order.getFirst().path().equals(List.of(field.name()))
        ? ofOrder(collection, order)
        : Optional.empty();
  }

  /**
   * Returns whether a condition uses no index: it is empty, or its list is empty or starts with
   * null.
   */
  private static boolean isOfNone(Filter.OnField field) {
    Condition condition = field.condition();
    if (condition instanceof Condition.All all && all.parts().isEmpty()) {
      return true;
    }
    Condition tested =
        condition instanceof Condition.Elements elements ? elements.element() : condition;
    return tested instanceof Condition.Compare compare
        && compare.operand() instanceof Value.Items items
        && (items.values().isEmpty()
            || (field.path().isEmpty() && items.values().getFirst().isNull()));
  }

  private Optional<List<PlanNode.SortKey>> ofFilter(
      CollectionVersion collection, String fieldName, Filter part) {
    if (part instanceof Filter.OnField field && field.name().equals(fieldName)) {
      Optional<List<PlanNode.SortKey>> ofMany =
          ofLeaves(collection, field).or(() -> ofElements(collection, field));
      return ofMany.isPresent()
          ? ofMany
          : scalarIndex(collection, fieldName)
              .map(index -> keys(collection, index, field.condition()));
    }
    if (part instanceof Filter.OnRelation related && related.name().equals(fieldName)) {
      return ofRelated(collection, related);
    }
    return Optional.empty();
  }

  private List<PlanNode.SortKey> keys(
      CollectionVersion collection, IndexDescription index, Condition condition) {
    var keys = new ArrayList<PlanNode.SortKey>();
    List<Value> listed = listed(condition);
    for (int i = 0; i < index.fields().size(); i++) {
      IndexDescription.IndexedField field = index.fields().get(i);
      Expression expression = fieldResolver.of(collection, field.name());
      boolean isConstant =
          i == 0
              && condition instanceof Condition.Compare compare
              && compare.operator().equals("_eq");
      if (isConstant) {
        continue; // equal in all rows; leaves DocID order
      }
      if (i == 0 && listed != null) {
        keys.add(new PlanNode.SortKey(new Expression.PositionIn(expression, listed), false));
      } else {
        keys.add(new PlanNode.SortKey(expression, field.isDescending()));
      }
    }
    return keys;
  }

  /**
   * Returns the order of a single-field index on JSON, by the tested leaf. Empty for {@code _eq},
   * where all leaves are equal.
   */
  private Optional<List<PlanNode.SortKey>> ofLeaves(
      CollectionVersion collection, Filter.OnField field) {
    Optional<IndexDescription> index = index(collection, field.name());
    Expression json = fieldResolver.of(collection, field.name());
    boolean isByLeaf =
        index.isPresent()
            && index.get().fields().size() == 1
            && json.valueKind() == FieldKind.JSON
            && field.condition() instanceof Condition.Compare compare
            && !compare.operator().equals("_eq");
    if (!isByLeaf) {
      return Optional.empty();
    }
    var value = new Expression.JsonLeaf(json, field.path(), Expression.JsonLeaf.Part.VALUE);
    List<Value> listed = listed(field.condition());
    if (listed != null) {
      return Optional.of(
          List.of(new PlanNode.SortKey(new Expression.PositionIn(value, listed), false)));
    }
    boolean isDescending = index.get().fields().getFirst().isDescending();
    var kind =
        new Expression.JsonLeaf(
            json,
            field.path(),
            isDescending
                ? Expression.JsonLeaf.Part.KIND_UNSET_LAST
                : Expression.JsonLeaf.Part.KIND_UNSET_FIRST);
    return Optional.of(
        List.of(new PlanNode.SortKey(kind, false), new PlanNode.SortKey(value, isDescending)));
  }

  /**
   * Returns the order of a single-field index on an array, by the first matching element. {@code
   * _none} uses no index.
   */
  private Optional<List<PlanNode.SortKey>> ofElements(
      CollectionVersion collection, Filter.OnField field) {
    Optional<IndexDescription> index = index(collection, field.name());
    if (index.isEmpty()
        || index.get().fields().size() != 1
        || !(field.condition() instanceof Condition.Elements elements)
        || elements.quantifier().equals("_none")) {
      return Optional.empty();
    }
    Expression list = fieldResolver.of(collection, field.name());
    FieldKind element = list.valueKind().element();
    if (element == null) {
      return Optional.empty();
    }
    List<Value> listed = listed(elements.element());
    if (listed != null) {
      return Optional.of(
          List.of(new PlanNode.SortKey(new Expression.PositionIn(list, listed), false)));
    }
    boolean isDescending = index.get().fields().getFirst().isDescending();
    var first =
        new Expression.FirstElement(
            list, FieldTests.of(element, elements.element(), comparisons), isDescending);
    return Optional.of(List.of(new PlanNode.SortKey(first, isDescending)));
  }

  private static @Nullable List<Value> listed(Condition condition) {
    return condition instanceof Condition.Compare compare
            && compare.operator().equals("_in")
            && compare.operand() instanceof Value.Items items
        ? items.values()
        : null;
  }

  private Optional<List<PlanNode.SortKey>> ofRelated(
      CollectionVersion collection, Filter.OnRelation related) {
    Optional<Relation> relation =
        relations.find(collection, related.name()).filter(it -> !it.isEmbedded());
    if (relation.isEmpty()) {
      return Optional.empty();
    }
    CollectionVersion target = relation.get().target();
    for (CollectionField field : target.fields()) {
      for (Filter part : parts(related.filter())) {
        Optional<List<PlanNode.SortKey>> inner =
            part instanceof Filter.OnField
                ? ofFilter(target, field.name(), part)
                : Optional.empty();
        if (inner.isPresent() && relation.get().isMany()) {
          return Optional.of(ofFirst(relation.get(), part, inner.get()));
        }
        if (inner.isPresent()) {
          var keys = new ArrayList<PlanNode.SortKey>();
          for (PlanNode.SortKey key : inner.get()) {
            keys.add(
                new PlanNode.SortKey(
                    new Expression.RelatedValue(relation.get(), key.expression()),
                    key.isDescending()));
          }
          keys.add(
              new PlanNode.SortKey(
                  new Expression.RelatedValue(
                      relation.get(), fieldResolver.of(target, FieldResolver.DOC_ID)),
                  false));
          return Optional.of(keys);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns keys that sort by the first matching document in index order, of many related ones. */
  private List<PlanNode.SortKey> ofFirst(
      Relation relation, Filter part, List<PlanNode.SortKey> ofIndex) {
    RowCondition condition = conditions.apply(relation.target(), part);
    var order = new ArrayList<>(ofIndex);
    order.add(
        new PlanNode.SortKey(fieldResolver.of(relation.target(), FieldResolver.DOC_ID), false));
    return order.stream()
        .map(key ->
            new PlanNode.SortKey(
                new Expression.FirstRelatedValue(relation, condition, order, key.expression()),
                key.isDescending()))
        .toList();
  }

  /** Returns the remaining keys of an index that has the given {@code order}; empty if none has. */
  private Optional<List<PlanNode.SortKey>> ofOrder(
      CollectionVersion collection, List<Order> order) {
    return order.isEmpty() || order.getFirst().path().size() != 1
        ? Optional.empty()
        : scalarIndex(collection, order.getFirst().path().getFirst())
            .flatMap(index -> rest(collection, index, order));
  }

  private Optional<List<PlanNode.SortKey>> rest(
      CollectionVersion collection, IndexDescription index, List<Order> order) {
    if (order.size() > index.fields().size()) {
      return Optional.empty();
    }
    boolean isBackwards = order.get(0).isDescending() != index.fields().get(0).isDescending();
    var keys = new ArrayList<PlanNode.SortKey>();
    for (int i = 0; i < index.fields().size(); i++) {
      IndexDescription.IndexedField field = index.fields().get(i);
      boolean isDescending = field.isDescending() != isBackwards;
      if (i >= order.size()) {
        keys.add(new PlanNode.SortKey(fieldResolver.of(collection, field.name()), isDescending));
      } else if (!order.get(i).path().equals(List.of(field.name()))
          || order.get(i).isDescending() != isDescending) {
        return Optional.empty();
      }
    }
    if (isBackwards) {
      keys.add(new PlanNode.SortKey(fieldResolver.of(collection, FieldResolver.DOC_ID), true));
    }
    return Optional.of(keys);
  }

  /**
   * Returns the first index that starts with the field, if none of its fields is an array or JSON.
   */
  private Optional<IndexDescription> scalarIndex(CollectionVersion collection, String fieldName) {
    return index(collection, fieldName)
        .filter(index ->
            index.fields().stream()
                .allMatch(it ->
                    fieldResolver.find(collection, it.name()).filter(this::isScalar).isPresent()));
  }

  /** Returns the first index that starts with the field. */
  private static Optional<IndexDescription> index(CollectionVersion collection, String fieldName) {
    return collection.indexes().stream()
        .filter(it -> it.fields().getFirst().name().equals(fieldName))
        .findFirst();
  }

  private boolean isScalar(Expression expression) {
    return !expression.valueKind().isArray() && expression.valueKind() != FieldKind.JSON;
  }
}
