package io.defradb.query.plan;

import io.defradb.db.Catalog;
import io.defradb.request.CommitSelect;
import io.defradb.request.Mutation;
import io.defradb.request.Request;
import io.defradb.request.RootField;
import io.defradb.request.Select;
import io.defradb.request.TopAggregate;
import io.defradb.request.TypeName;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The query planner, which compiles a parsed request into one query plan for each top-level field.
 * It rejects unknown aliases and fields that groups do not have.
 */
public final class Planner {
  private final UnaryOperator<PlanNode> rewrite;
  private final ViewQueries views;
  private final Semantics semantics;

  /**
   * Creates a planner.
   *
   * @param rewrite optimizes the rows of every selection; the identity disables optimization
   * @param semantics the meaning of requests, {@link Semantics#PLAIN} or that of a dialect
   */
  public Planner(UnaryOperator<PlanNode> rewrite, ViewQueries views, Semantics semantics) {
    this.rewrite = rewrite;
    this.views = views;
    this.semantics = semantics;
  }

  /** Plans the rows of {@code view} from its query, whether it is materialized or not. */
  public PlanNode.View plan(CollectionVersion view, Catalog catalog) {
    return new SelectPlanner(context(catalog, false)).viewRows(view);
  }

  /** Plans the top-level fields, in the order written. */
  public List<RootPlan> plan(Request request, Catalog catalog) {
    var plans = new ArrayList<RootPlan>(request.fields().size());
    for (RootField field : request.fields()) {
      plans.add(plan(field, catalog));
    }
    return plans;
  }

  /** Plans the filter of a selection, for tests of single documents. */
  public RowCondition condition(CollectionVersion collection, Select select, Catalog catalog) {
    return new SelectPlanner(context(catalog, select.isDeletedShown()))
        .condition(collection, select);
  }

  /** Plans the keys by which documents are grouped. */
  public List<Expression> groupKeys(
      CollectionVersion collection, List<String> names, Catalog catalog) {
    var fieldResolver = new FieldResolver(new Relations(catalog));
    return names.stream().map(it -> fieldResolver.groupKey(collection, it)).toList();
  }

  private RootPlan plan(RootField field, Catalog catalog) {
    boolean isDeletedShown = field instanceof Select select && select.isDeletedShown();
    PlanContext context = context(catalog, isDeletedShown);
    var selects = new SelectPlanner(context);
    String name = field.responseName();
    return switch (field) {
      case Select select -> new RootPlan.Rows(name, selects.top(select), isDeletedShown);
      case CommitSelect commits -> new RootPlan.Rows(name, selects.commits().top(commits), false);
      case TopAggregate top ->
          new RootPlan.TopAggregate(name, selects.aggregates().top(top.aggregate()));
      case TypeName typeName -> new RootPlan.FixedText(name, typeName.typeName());
      case Mutation mutation -> change(mutation, context, selects);
    };
  }

  private PlanContext context(Catalog catalog, boolean isDeletedShown) {
    return new PlanContext(catalog, rewrite, views, semantics, isDeletedShown);
  }

  private static RootPlan change(Mutation mutation, PlanContext context, SelectPlanner selects) {
    CollectionVersion collection = context.collection(mutation.collection());
    PlanNode matching = selects.matching(collection, mutation.selected());
    SelectPlan answer = selects.answer(matching, collection, mutation);
    return new RootPlan.Change(mutation.responseName(), mutation, collection, matching, answer);
  }
}
