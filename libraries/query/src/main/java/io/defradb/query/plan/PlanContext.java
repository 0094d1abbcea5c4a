package io.defradb.query.plan;

import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.query.filter.FieldTests;
import io.defradb.request.Filter;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The state that the parts of the query planner share while they plan one query, such as the
 * catalog of collections and the optimizer's rewrite function. It also numbers the slots in which
 * rows hold computed values. The error for an unknown collection has the Go node's message.
 */
final class PlanContext {
  /**
   * The maximum depth of views over views. It also ends the planning of views that refer to
   * themselves.
   */
  private static final int VIEWS_INSIDE_MAX = 16;

  private final Catalog catalog;
  private final Relations relations;
  private final UnaryOperator<PlanNode> rewrite;
  private final ViewQueries views;
  private final Semantics semantics;
  private final boolean isDeletedShown;
  private int slots;
  private int viewsInside;

  /**
   * Creates a context.
   *
   * @param isDeletedShown whether relations include deleted documents
   */
  PlanContext(
      Catalog catalog,
      UnaryOperator<PlanNode> rewrite,
      ViewQueries views,
      Semantics semantics,
      boolean isDeletedShown) {
    this.catalog = catalog;
    this.relations = new Relations(catalog);
    this.rewrite = rewrite;
    this.views = views;
    this.semantics = semantics;
    this.isDeletedShown = isDeletedShown;
  }

  boolean isDeletedShown() {
    return isDeletedShown;
  }

  Semantics semantics() {
    return semantics;
  }

  Relations relations() {
    return relations;
  }

  /**
   * Returns a new slot number. Numbers are unique in a request, because one row can belong to
   * several selections.
   */
  int nextSlot() {
    return slots++;
  }

  /**
   * Plans the rows of {@code view} from its query.
   *
   * @param planner plans the query
   * @throws DefraException INVALID_REQUEST when views are nested too deeply or refer to themselves
   */
  PlanNode.View view(CollectionVersion view, Function<Select, SelectPlan> planner) {
    if (viewsInside == VIEWS_INSIDE_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST, "views are nested too deeply", "Name", view.name());
    }
    viewsInside++;
    try {
      return new PlanNode.View(view, planner.apply(views.of(view, catalog)));
    } finally {
      viewsInside--;
    }
  }

  PlanNode rewrite(PlanNode rows) {
    return rewrite.apply(rows);
  }

  CollectionVersion collection(String name) {
    return catalog
        .activeByName(name)
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.COLLECTION_NOT_FOUND, "datastore: key not found", "Name", name));
  }

  /** Compiles a condition on a value, or on the JSON value at {@code path} inside it. */
  RowCondition onValue(Expression expression, List<String> path, Filter.Condition condition) {
    return new RowCondition.OnValue(
        expression,
        path,
        FieldTests.of(expression.valueKind(), condition, semantics.comparisons()),
        condition);
  }
}
