package io.defradb.query.plan;

import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Aggregate;
import io.defradb.request.CommitSelect;
import io.defradb.request.Filter;
import io.defradb.request.Mutation;
import io.defradb.request.Order;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds the query plan for a GraphQL selection of documents, whether at the top level, through a
 * relation, or inside a group.
 */
final class SelectPlanner {
  private static final Filter.Condition ANYTHING = new Filter.Condition.All(List.of());

  private final PlanContext context;
  private final FieldResolver fieldResolver;
  private final ConditionPlanner conditions;
  private final AggregatePlanner aggregates;
  private final GroupPlanner groups;
  private final CommitPlanner commits;
  private final OutputPlanner outputs;

  private final RowOrder rowOrder;
  private final SortKeys sortKeys;

  /** The plans of nested selections. Outputs and filters share them, at every level. */
  private final Map<Select, SelectPlan> nested = new IdentityHashMap<>();

  /**
   * The planned aliases of each list of selections. They must be shared, because groups store an
   * aggregate's result in the slot of its expression.
   */
  private final Map<List<Selection>, Map<String, Expression>> knownAliases =
      new IdentityHashMap<>();

  SelectPlanner(PlanContext context) {
    this.context = context;
    this.fieldResolver = new FieldResolver(context.relations());

    this.conditions =
        new ConditionPlanner(
            context,
            fieldResolver,
            this::testedRows,
            this::aliases,
            (selected, filter) -> commits().anyOf(selected, filter));
    this.sortKeys = new SortKeys(context, fieldResolver, conditions, this::aliases);
    this.aggregates = new AggregatePlanner(context, this);
    this.groups = new GroupPlanner(context, this);
    this.commits = new CommitPlanner(context, aggregates);
    this.outputs = new OutputPlanner(context, this);
    this.rowOrder =
        context
            .semantics()
            .order(
                context.relations(),
                fieldResolver,
                (collection, filter) -> conditions.of(collection, filter, Map.of()));
  }

  FieldResolver fields() {
    return fieldResolver;
  }

  AggregatePlanner aggregates() {
    return aggregates;
  }

  CommitPlanner commits() {
    return commits;
  }

  OutputPlanner outputs() {
    return outputs;
  }

  /** Plans a top-level selection. */
  SelectPlan top(Select select) {
    CollectionVersion collection = context.collection(select.collection());
    if (select.cid() != null) {
      if (collection.isView()) {
        throw new DefraException(
            ErrorCode.INVALID_REQUEST,
            "a view has no commits: use cid on the collection that it reads");
      }
      return over(
          new PlanNode.AsOf(collection, select.cid(), select.docIds(), select.isDeletedShown()),
          collection,
          select);
    }
    return over(leaf(collection, select.docIds(), select.isDeletedShown()), collection, select);
  }

  /** Plans the rows of a view from its query. */
  PlanNode.View viewRows(CollectionVersion view) {
    return context.view(view, this::top);
  }

  /**
   * Plans the documents with the given DocIDs, each once, or all of them. For a view it plans its
   * rows, which have no DocID.
   */
  PlanNode leaf(
      CollectionVersion collection, @Nullable List<String> docIds, boolean isDeletedShown) {
    if (collection.isView() && docIds == null) {
      return collection.isMaterialized()
          ? new PlanNode.MaterializedView(collection)
          : viewRows(collection);
    }
    if (docIds == null) {
      return new PlanNode.Scan(collection, isDeletedShown);
    }
    List<DocId> sorted = new ArrayList<>(docIds.size());
    for (String docId : new TreeSet<>(docIds)) {
      sorted.add(new DocId(docId));
    }
    return new PlanNode.DocIdLookup(collection, List.copyOf(sorted), isDeletedShown);
  }

  /** Plans {@code select} over a leaf that already applies its docIDs and its cid. */
  SelectPlan over(PlanNode leaf, CollectionVersion collection, Select select) {
    Grouping.check(select.groupBy(), select.selections());
    Map<String, Expression> aliases = aliases(collection, select.selections());

    Pipeline all = unlimited(leaf, collection, select, aliases);
    return new SelectPlan(
        context.rewrite(all.limit(RowRange.of(select.page())).rows()),
        outputs.of(collection, select.selections(), aliases));
  }

  /** Plans all steps before the limit. */
  Pipeline unlimited(
      PlanNode leaf, CollectionVersion collection, Select select, Map<String, Expression> aliases) {

    Set<String> similarities = similarities(select.selections());
    FilterSplit filter = FilterSplit.of(select.filter(), similarities);
    var pipeline = new Pipeline(leaf);
    List<PlanNode.SortKey> keysOfOrder =
        sortKeys.of(collection, select.selections(), select.order(), aliases);
    if (select.groupBy() == null) {
      List<PlanNode.SortKey> ties = ties(leaf, collection, select.filter(), select.order());
      List<PlanNode.SortKey> keys = joined(keysOfOrder, ties);
      List<PlanNode.SortKey> found =
          similarities.isEmpty() ? List.of() : keysFound(leaf, collection, select, keys);
      pipeline
          .filter(condition(collection, filter.ofDocuments(), aliases, select.selections()))
          .sort(found)
          .filter(compared(similarities, filter.ofSimilarities(), aliases))
          .filter(condition(collection, filter.ofComputed(), aliases, select.selections()))
          .sort(found.equals(keys) ? List.of() : keys);
    } else {
      List<PlanNode.SortKey> keysOfGroups =
          isOrderOpen(leaf)
              ? rowOrder.ofGroups(collection, select.filter(), select.order())
              : List.of();
      pipeline
          .filter(condition(collection, filter.ofDocuments(), aliases, select.selections()))
          .filter(compared(similarities, filter.ofSimilarities(), aliases))
          .sort(keysOfGroups);
      return new Pipeline(
              groups.group(
                  pipeline.rows(), collection, select, aliases, filter.ofComputed(), keysOfOrder))
          .filter(condition(collection, filter.ofComputed(), aliases, select.selections()))
          .sort(keysOfOrder);
    }
    return pipeline;
  }

  private static Set<String> similarities(List<Selection> selections) {
    var names = new LinkedHashSet<String>();
    for (Selection selection : selections) {
      if (selection instanceof Similarity) {
        names.add(selection.responseName());
      }
    }
    return names;
  }

  /**
   * Returns a condition that computes and tests the similarities of every row, even if they are not
   * in the response. A vector that cannot be compared thus fails the request, even if a limit would
   * leave out its row.
   */
  private @Nullable RowCondition compared(
      Set<String> names, List<Filter.OnAlias> filters, Map<String, Expression> aliases) {
    var compared = new ArrayList<RowCondition>();
    for (String name : names) {
      Expression expression = aliases.get(name);
      if (expression != null) {
        compared.add(context.onValue(expression, List.of(), ANYTHING));
        for (Filter.OnAlias filter : filters) {
          if (filter.alias().equals(name)) {
            compared.add(context.onValue(expression, List.of(), filter.condition()));
          }
        }
      }
    }
    return compared.isEmpty() ? null : new RowCondition.All(compared);
  }

  /**
   * Returns the order of rows before any sort. If they are read in the requested order, it is
   * {@code keys}: then rows beyond a limit are never compared.
   */
  private List<PlanNode.SortKey> keysFound(
      PlanNode leaf, CollectionVersion collection, Select select, List<PlanNode.SortKey> keys) {
    return isOrderOpen(leaf) && rowOrder.isGiven(collection, select.filter(), select.order())
        ? keys
        : ties(leaf, collection, select.filter(), List.of());
  }

  /** Returns the keys to sort by after the requested {@code order}. */
  private List<PlanNode.SortKey> ties(
      PlanNode leaf, CollectionVersion collection, @Nullable Filter filter, List<Order> order) {
    return isOrderOpen(leaf) ? rowOrder.keys(collection, filter, order) : List.of();
  }

  /** Returns whether the leaf reads documents in an order that the semantics can define. */
  private static boolean isOrderOpen(PlanNode leaf) {
    return leaf instanceof PlanNode.Scan
        || (leaf instanceof PlanNode.DocIdLookup lookup && lookup.docIds().size() > 1);
  }

  /** Plans the filter and the order of an aggregate's target over {@code leaf}. */
  Pipeline taken(PlanNode leaf, CollectionVersion collection, Aggregate.Target target) {
    return new Pipeline(leaf)
        .filter(condition(collection, target.filter(), Map.of()))
        .sort(sortKeys.of(collection, List.of(), target.order(), Map.of()));
  }

  private static List<PlanNode.SortKey> joined(
      List<PlanNode.SortKey> first, List<PlanNode.SortKey> second) {
    var keys = new ArrayList<>(first);
    keys.addAll(second);
    return keys;
  }

  /** Returns the plan of a nested selection: related documents or the members of a group. */
  SelectPlan nested(CollectionVersion collection, Select select) {
    SelectPlan plan = nested.get(select);
    if (plan == null) {
      plan = planned(collection, select);
      nested.put(select, plan);
    }
    return plan;
  }

  private SelectPlan planned(CollectionVersion collection, Select select) {
    if (select.name().equals(Select.GROUP)) {
      return groups.selection(collection, select);
    }
    Relation relation = context.relations().of(collection, select.name());
    return over(
        restricted(new PlanNode.Related(relation), select.docIds()), relation.target(), select);
  }

  /**
   * Returns the rows that a filter tests if it concerns a selected list; empty for all related
   * documents. An alias and {@code _group} stand for the rows of the selection. The name of a
   * relation stands for all its documents, which are grouped if the filter tests values of groups.
   */
  private Optional<PlanNode> testedRows(
      CollectionVersion collection, Select select, Filter.OnRelation filter) {
    boolean isRestricted =
        select.filter() != null || select.docIds() != null || select.page().isGiven();
    if (select.name().equals(Select.GROUP) || (filter.alias() != null && isRestricted)) {
      return Optional.of(nested(collection, select).rows());
    }
    return select.groupBy() != null && FilterSplit.isNamingAlias(filter.filter())
        ? Optional.of(nested(collection, select.whole()).rows())
        : Optional.empty();
  }

  PlanNode restricted(PlanNode leaf, @Nullable List<String> docIds) {
    if (docIds == null) {
      return leaf;
    }
    List<Value> values = new ArrayList<>();
    for (String docId : docIds) {
      values.add(new Value.Text(docId));
    }
    return new PlanNode.Filter(
        leaf,
        context.onValue(
            new Expression.Field(Expression.Field.DOC_ID, FieldKind.ID),
            List.of(),
            new Filter.Condition.Compare("_in", new Value.Items(values))));
  }

  /**
   * Plans the rows of one aggregate's target, without outputs.
   *
   * @param isRounded whether the order of the values can change the result
   */
  PlanNode rows(
      PlanNode leaf, CollectionVersion collection, Aggregate.Target target, boolean isRounded) {
    List<PlanNode.SortKey> keys = sortKeys.of(collection, List.of(), target.order(), Map.of());
    // The order of ties matters only if a limit or offset leaves out rows.
    List<PlanNode.SortKey> ties =
        target.page().isGiven()
            ? ties(leaf, collection, target.filter(), target.order())
            : List.of();
    return context.rewrite(
        new Pipeline(leaf)
            .filter(condition(collection, target.filter(), Map.of()))
            .sort(isRounded || target.page().isGiven() ? joined(keys, ties) : List.of())
            .limit(RowRange.of(target.page()))
            .rows());
  }

  /** Plans the documents that a mutation changes: those that {@code select} returns as a query. */
  PlanNode matching(CollectionVersion collection, Select select) {
    Map<String, Expression> aliases = aliases(collection, select.selections());
    PlanNode leaf = leaf(collection, select.docIds(), false);
    return context.rewrite(unlimited(leaf, collection, select, aliases).rows());
  }

  /** Plans the response of a mutation for the documents in {@code rows}. */
  SelectPlan answer(PlanNode rows, CollectionVersion collection, Mutation mutation) {
    Grouping.check(null, mutation.selections());
    Map<String, Expression> aliases = aliases(collection, mutation.selections());
    List<Output> shownOutputs = outputs.of(collection, mutation.selections(), aliases);
    // An update shows only its own commit, so that its cost does not grow with the history.
    RowRange commits =
        mutation instanceof Mutation.Update || mutation instanceof Mutation.Upsert
            ? RowRange.FIRST
            : RowRange.ALL;
    List<Output> limitedOutputs = new ArrayList<>(shownOutputs.size());
    for (Output output : shownOutputs) {
      limitedOutputs.add(limited(output, mutation.selections(), commits));
    }
    return new SelectPlan(rows, List.copyOf(limitedOutputs));
  }

  private static Output limited(Output output, List<Selection> selections, RowRange commits) {
    if (output instanceof Output.Objects objects && selectsCommits(selections, output.name())) {
      PlanNode rows = new Pipeline(objects.plan().rows()).limit(commits).rows();
      return new Output.Objects(output.name(), new SelectPlan(rows, objects.plan().outputs()));
    }
    return output;
  }

  private static boolean selectsCommits(List<Selection> selections, String name) {
    return selections.stream()
        .anyMatch(it -> it instanceof CommitSelect && it.responseName().equals(name));
  }

  /** Compiles the filter of {@code select}; without one, the condition always holds. */
  RowCondition condition(CollectionVersion collection, Select select) {
    Map<String, Expression> aliases = aliases(collection, select.selections());
    RowCondition condition = condition(collection, select.filter(), aliases, select.selections());
    return condition == null ? RowCondition.ANYTHING : condition;
  }

  private @Nullable RowCondition condition(
      CollectionVersion collection, @Nullable Filter filter, Map<String, Expression> aliases) {
    return condition(collection, filter, aliases, List.of());
  }

  /**
   * Compiles a filter; null without one.
   *
   * @param selections the selections next to the filter
   */
  private @Nullable RowCondition condition(
      CollectionVersion collection,
      @Nullable Filter filter,
      Map<String, Expression> aliases,
      List<Selection> selections) {
    return filter == null ? null : conditions.of(collection, filter, aliases, selections);
  }

  /** Returns the selections with a single value, by response name. */
  Map<String, Expression> aliases(CollectionVersion collection, List<Selection> selections) {
    Map<String, Expression> planned = knownAliases.get(selections);
    if (planned == null) {
      planned = plannedAliases(collection, selections);
      knownAliases.put(selections, planned);
    }
    return planned;
  }

  private Map<String, Expression> plannedAliases(
      CollectionVersion collection, List<Selection> selections) {
    var planned = new LinkedHashMap<String, Expression>();
    for (Selection selection : selections) {
      String name = selection.responseName();
      switch (selection) {
        case Selection.Field field ->
            fieldResolver
                .find(collection, field.name())
                .ifPresent(it -> planned.putIfAbsent(name, it));
        case Aggregate aggregate ->
            planned.putIfAbsent(name, aggregates.ofDocument(collection, aggregate, selections));
        case Similarity similarity -> planned.putIfAbsent(name, similarity(collection, similarity));
        default -> {}
      }
    }
    return planned;
  }

  private Expression similarity(CollectionVersion collection, Similarity similarity) {
    if (fieldResolver.of(collection, similarity.field()) instanceof Expression.Field field) {
      return new Expression.DotProduct(context.nextSlot(), field.index(), similarity.vector());
    }
    throw FieldResolver.notFound(similarity.field());
  }
}
