package io.defradb.query.plan;

import io.defradb.request.Order;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the {@code order} argument of a query into the query plan's sort keys: fields, aliases,
 * and fields of single related documents.
 */
final class SortKeys {
  static final String ALIAS = "_alias";

  private final PlanContext context;
  private final FieldResolver fieldResolver;
  private final ConditionPlanner conditions;
  private final BiFunction<CollectionVersion, List<Selection>, Map<String, Expression>> aliasesOf;

  /**
   * Creates a compiler of sort keys.
   *
   * @param aliasesOf returns the selections with a single value, by response name
   */
  SortKeys(
      PlanContext context,
      FieldResolver fieldResolver,
      ConditionPlanner conditions,
      BiFunction<CollectionVersion, List<Selection>, Map<String, Expression>> aliasesOf) {
    this.context = context;
    this.fieldResolver = fieldResolver;
    this.conditions = conditions;
    this.aliasesOf = aliasesOf;
  }

  /**
   * Compiles orders.
   *
   * @param selections the selections of {@code collection}; paths can continue inside them
   */
  List<PlanNode.SortKey> of(
      CollectionVersion collection,
      List<Selection> selections,
      List<Order> orders,
      Map<String, Expression> aliases) {
    var keys = new ArrayList<PlanNode.SortKey>(orders.size());
    for (Order order : orders) {
      keys.add(
          new PlanNode.SortKey(
              sortExpression(collection, selections, order.path(), aliases), order.isDescending()));
    }
    return keys;
  }

  private Expression sortExpression(
      CollectionVersion collection,
      List<Selection> selections,
      List<String> path,
      Map<String, Expression> aliases) {
    boolean isAlias = path.get(0).equals(ALIAS);
    List<String> names = isAlias ? path.subList(1, path.size()) : path;
    if (names.isEmpty()) {
      throw FieldResolver.notFound(ALIAS);
    }
    String first = names.get(0);
    if (names.size() == 1) {
      Expression expression = isAlias ? aliases.get(first) : fieldResolver.of(collection, first);
      if (expression == null) {
        throw FieldResolver.notFound(first);
      }
      return expression;
    }
    Optional<Select> selected =
        selections.stream()
            .filter(Select.class::isInstance)
            .map(Select.class::cast)
            .filter(it -> first.equals(isAlias ? it.responseName() : it.name()))
            .findFirst();
    String relationName = isAlias ? selected.map(Select::name).orElse(first) : first;
    Relation relation =
        context
            .relations()
            .find(collection, relationName)
            .orElseThrow(() -> FieldResolver.notFound(first));
    List<Selection> inside = selected.map(Select::selections).orElse(List.of());
    Expression inner =
        sortExpression(
            relation.target(),
            inside,
            names.subList(1, names.size()),
            aliasesOf.apply(relation.target(), inside));
    RowCondition condition =
        selected.filter(it -> isAlias).map(it -> selectionCondition(relation, it)).orElse(null);
    return condition == null
        ? new Expression.RelatedValue(relation, inner)
        : new Expression.FirstRelatedValue(relation, condition, List.of(), inner);
  }

  /** Returns the condition for the documents that the alias of a selection stands for. */
  private @Nullable RowCondition selectionCondition(Relation relation, Select selected) {
    return selected.filter() == null
        ? null
        : conditions.of(relation.target(), selected.filter(), Map.of(), selected.selections());
  }
}
