package io.defradb.graphql.view;

import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.GraphqlParser;
import io.defradb.lens.LensConfig;
import io.defradb.query.plan.Planner;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.v019.query.ReferenceSemantics;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Validates the views of a catalog: the query of each can run, and returns every declared field
 * with a fitting kind. The fields of a view with a transform are not checked, because only the
 * transform knows them. Use one object per change of the catalog.
 */
public final class ViewValidator {

  private final Catalog catalog;
  private final Set<String> existing;

  /** Records the errors that the views have before the change. They do not block it. */
  public ViewValidator(Catalog catalog) {
    this.catalog = catalog;
    this.existing = errors();
  }

  /**
   * Validates the views after the change.
   *
   * @throws DefraException INVALID_SCHEMA with one line for each error
   */
  public void check() {
    Set<String> errors = errors();
    errors.removeAll(existing);
    if (!errors.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_SCHEMA, String.join("\n", errors));
    }
  }

  /**
   * Rejects the directives of a new view that apply to stored documents only.
   *
   * @throws DefraException INVALID_SCHEMA
   */
  public static void checkDirectives(CollectionDraft view) {
    // A rule of the schema rejects the policy of a materialized view with the Go node's message.
    requireUnused(view.policy() != null && !view.isMaterialized(), "@policy", view.name());
    requireUnused(view.isBranchable(), "@branchable", view.name());
    view.vectorEmbeddings()
        .forEach(it -> requireUnused(true, "@embedding", view.name() + "." + it.fieldName()));
    for (CollectionDraft.Field field : view.fields()) {
      requireUnused(field.defaultValue() != null, "@default", view.name() + "." + field.name());
    }
  }

  private static void requireUnused(boolean isUsed, String directive, String place) {
    if (isUsed) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          directive + " has no effect in a view: use it in the collection that the view reads",
          "Place",
          place);
    }
  }

  private Set<String> errors() {
    Set<String> errors = new LinkedHashSet<>();
    ViewSources sources = ViewSources.of(catalog.active());
    if (sources.sourceByView().isEmpty()) {
      return errors;
    }
    var queries = new StoredViewQueries(new GraphqlParser());
    var planner = new Planner(UnaryOperator.identity(), queries, new ReferenceSemantics());
    for (String name : new TreeSet<>(sources.sourceByView().keySet())) {
      CollectionVersion view = catalog.requireByName(name);
      if (sources.readBy(name).contains(name)) {
        errors.add("a view cannot read itself, also not through other views. View: " + name);
        continue;
      }
      try {
        planner.plan(view, catalog);
        String transform = view.transformJson();
        if (transform == null || LensConfig.parse(transform).modules().isEmpty()) {
          new ViewFields(catalog, errors::add).check(name, view, queries.of(view, catalog));
        }
      } catch (DefraException e) {
        errors.add(
            "the query of a view would fail: change or drop the view first. View: "
                + name
                + ", Cause: "
                + e.getMessage());
      }
    }
    return errors;
  }
}
