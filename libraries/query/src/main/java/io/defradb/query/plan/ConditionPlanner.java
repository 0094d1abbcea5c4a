package io.defradb.query.plan;

import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.CommitSelect;
import io.defradb.request.Filter;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Compiles the {@code filter} argument of a query into the row predicate that the query plan
 * evaluates.
 */
final class ConditionPlanner {
  private final PlanContext context;
  private final FieldResolver fieldResolver;
  private final SelectedRelated selectedRelated;
  private final BiFunction<CollectionVersion, List<Selection>, Map<String, Expression>> aliasesOf;
  private final BiFunction<CommitSelect, Filter, RowCondition> commitsOf;

  /**
   * Creates a planner.
   *
   * @param aliasesOf returns the selections with a single value, by response name
   * @param commitsOf compiles a condition that some selected commit passes a filter
   */
  ConditionPlanner(
      PlanContext context,
      FieldResolver fieldResolver,
      SelectedRelated selectedRelated,
      BiFunction<CollectionVersion, List<Selection>, Map<String, Expression>> aliasesOf,
      BiFunction<CommitSelect, Filter, RowCondition> commitsOf) {
    this.context = context;
    this.fieldResolver = fieldResolver;
    this.selectedRelated = selectedRelated;
    this.aliasesOf = aliasesOf;
    this.commitsOf = commitsOf;
  }

  /** Finds the rows of a selected relation that a filter tests. */
  interface SelectedRelated {
    /** Returns the rows, or empty for all documents of the relation. */
    Optional<PlanNode> of(CollectionVersion collection, Select select, Filter.OnRelation filter);
  }

  /**
   * Compiles a filter.
   *
   * @param aliases the values that {@code _alias} can name
   */
  RowCondition of(CollectionVersion collection, Filter filter, Map<String, Expression> aliases) {
    return of(collection, filter, aliases, List.of());
  }

  /**
   * Compiles a filter.
   *
   * @param selections the selections next to the filter
   */
  RowCondition of(
      CollectionVersion collection,
      Filter filter,
      Map<String, Expression> aliases,
      List<Selection> selections) {
    return RowCondition.of(filter, leaf -> ofLeaf(collection, leaf, aliases, selections));
  }

  /** A key in the place of a DocID would silently match no document, or with a negation all. */
  private static void requireDocIds(Relation relation, Filter.Condition condition) {
    if (condition instanceof Filter.Condition.All all) {
      all.parts().forEach(part -> requireDocIds(relation, part));
    } else if (condition instanceof Filter.Condition.Compare compare
        && List.of("_eq", "_ne", "_in", "_nin").contains(compare.operator())) {
      List<String> texts =
          (compare.operand() instanceof Value.Items all ? all.values() : List.of(compare.operand()))
              .stream()
                  .filter(it -> !it.isNull())
                  .map(it -> it instanceof Value.Text id ? id.value() : it.toString())
                  .toList();
      if (!texts.isEmpty()
          && texts.stream().noneMatch(it -> it.isEmpty() || it.startsWith("bae-"))) {
        String key = relation.target().identity().key().getFirst();
        throw new DefraException(
                ErrorCode.INVALID_REQUEST,
                "the field holds DocIDs",
                "Field",
                relation.name() + Relations.KEY_SUFFIX)
            .with(
                "Remedy",
                "filter by the key of the related document, as in {%s: {%s: {%s: …}}}"
                    .formatted(relation.name(), key, compare.operator()));
      }
    }
  }

  private RowCondition ofLeaf(
      CollectionVersion collection,
      Filter.Leaf leaf,
      Map<String, Expression> aliases,
      List<Selection> selections) {
    return switch (leaf) {
      case Filter.OnField(String name, var path, var condition) -> {
        Expression expression = fieldResolver.of(collection, name);
        fieldResolver
            .keyedRelation(collection, name)
            .filter(it -> it.target().identity().hasKey())
            .ifPresent(relation -> requireDocIds(relation, condition));
        RowCondition test = context.onValue(expression, path, condition);
        yield expression instanceof Expression.RelatedId(Relation relation)
            ? withJoin(collection, relation, condition, test)
            : test;
      }
      case Filter.OnAlias(String alias, var condition) -> {
        Expression expression = aliases.get(alias);
        if (expression == null) {
          throw FieldResolver.notFound(alias);
        }
        yield context.onValue(expression, List.of(), condition);
      }
      case Filter.OnRelation relation -> related(collection, relation, selections);
    };
  }

  /**
   * Adds a join to the test of a link that the other side stores, so that the query can start from
   * the named documents. The test stays, because after a merge several documents can have the link.
   */
  private RowCondition withJoin(
      CollectionVersion collection,
      Relation relation,
      Filter.Condition written,
      RowCondition test) {
    if (!(written instanceof Filter.Condition.Compare compare)
        || !List.of("_eq", "_in").contains(compare.operator())
        || RowCondition.holdsForNothing(test)) {
      return test;
    }
    var byDocId = new Filter.OnField(FieldResolver.DOC_ID, List.of(), written);
    RowCondition join =
        related(collection, new Filter.OnRelation(relation.name(), byDocId), List.of());
    return new RowCondition.All(List.of(join, test));
  }

  private RowCondition related(
      CollectionVersion collection, Filter.OnRelation filter, List<Selection> selections) {
    for (Selection selection : selections) {
      if (selection instanceof CommitSelect commits
          && commits.responseName().equals(filter.alias())) {
        return commitsOf.apply(commits, filter.filter());
      }
    }
    if (filter.name().equals(Select.GROUP)) {
      return ofMembers(collection, filter, selections);
    }
    Relation relation = context.relations().of(collection, filter.name());
    Optional<Select> beside =
        relation.isEmbedded() ? Optional.empty() : selectionOf(filter, selections);
    List<Selection> nested = beside.map(Select::selections).orElse(List.of());
    Map<String, Expression> aliases = aliases(relation.target(), filter, nested);
    RowCondition condition = of(relation.target(), filter.filter(), aliases, nested);
    var all = new PlanNode.Scan(relation.target(), context.isDeletedShown());
    PlanNode matching = new PlanNode.Filter(all, condition);
    boolean isMetByNone = !relation.isMany() && RowCondition.holdsForNothing(condition);
    return beside
        .flatMap(it -> selectedRelated.of(collection, it, filter))
        .<RowCondition>map(it -> new RowCondition.HasSelectedRelated(it, condition, isMetByNone))
        .orElseGet(() ->
            new RowCondition.HasRelated(
                relation, condition, context.rewrite(matching), isMetByNone));
  }

  /** Returns a condition that some selected member of the group passes. */
  private RowCondition ofMembers(
      CollectionVersion collection, Filter.OnRelation filter, List<Selection> selections) {
    Select members =
        selectionOf(filter, selections).orElseThrow(() -> FieldResolver.notFound(filter.name()));
    List<Selection> nested = members.selections();
    RowCondition condition =
        of(collection, filter.filter(), aliases(collection, filter, nested), nested);
    PlanNode rows = selectedRelated.of(collection, members, filter).orElseThrow();
    return new RowCondition.HasSelectedRelated(rows, condition, false);
  }

  /** Plans aliases only if the filter names one. */
  private Map<String, Expression> aliases(
      CollectionVersion target, Filter.OnRelation filter, List<Selection> nested) {
    return FilterSplit.isNamingAlias(filter.filter()) ? aliasesOf.apply(target, nested) : Map.of();
  }

  /** Returns the selection with the given alias, or else the first one of the relation. */
  private static Optional<Select> selectionOf(
      Filter.OnRelation filter, List<Selection> selections) {
    String alias = filter.alias();
    return selections.stream()
        .filter(Select.class::isInstance)
        .map(Select.class::cast)
        .filter(
            it -> alias == null ? it.name().equals(filter.name()) : it.responseName().equals(alias))
        .findFirst();
  }
}
