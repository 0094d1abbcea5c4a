package io.defradb.query.plan;

import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.CommitSelect;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.TypeName;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;

/**
 * Plans the projection of a query: turns its selected fields and nested selections into the output
 * columns of each result row.
 */
final class OutputPlanner {
  private final PlanContext context;
  private final SelectPlanner selects;

  OutputPlanner(PlanContext context, SelectPlanner selects) {
    this.context = context;
    this.selects = selects;
  }

  /** Returns the members for {@code selections}, in response order. */
  List<Output> of(
      CollectionVersion collection,
      List<Selection> selections,
      Map<String, Expression> aliases,
      SelectionContext inside) {
    var outputs = new Outputs();
    for (Selection selection : selections) {
      if (outputs.has(selection.responseName())) {
        continue;
      }
      outputs.add(output(collection, selection, aliases, inside, selections));
    }
    return outputs.sorted();
  }

  private Output output(
      CollectionVersion collection,
      Selection selection,
      Map<String, Expression> aliases,
      SelectionContext inside,
      List<Selection> siblings) {
    String name = selection.responseName();
    if (selection instanceof Selection.Field field) {
      return field(name, selectedKey(selects.fields().of(collection, field.name()), siblings));
    }
    if (selection instanceof TypeName typeName) {
      return new Output.FixedText(name, typeName.typeName());
    }
    if (selection instanceof CommitSelect version) {
      return new Output.Objects(name, selects.commits().version(version));
    }
    if (selection instanceof Select select) {
      return objects(name, collection, select, inside);
    }
    Expression expression = aliases.get(name);
    if (expression == null) {
      throw new DefraException(ErrorCode.INTERNAL, "selection without a plan", "Name", name);
    }
    return new Output.Computed(name, expression);
  }

  /**
   * Returns the relation key to print. If the other side stores the key and unselected documents
   * are ignored, it is the key of the document that a sibling selection returns.
   */
  private Expression selectedKey(Expression key, List<Selection> siblings) {
    if (!(key instanceof Expression.RelatedId related)
        || !context.semantics().areUnselectedIgnored()) {
      return key;
    }
    for (Selection sibling : siblings) {
      if (sibling instanceof Select select && select.name().equals(related.relation().name())) {
        RowCondition condition =
            selects.condition(
                related.relation().target(),
                context.semantics().filterOfRelated(related.relation(), select.filter()),
                Map.of(),
                select.selections());
        return condition == null
            ? key
            : new Expression.FirstRelatedValue(
                related.relation(),
                condition,
                List.of(),
                new Expression.Field(Expression.Field.DOC_ID, FieldKind.ID));
      }
    }
    return key;
  }

  private Output objects(
      String name, CollectionVersion collection, Select select, SelectionContext inside) {
    SelectPlan plan = selects.nested(collection, select, inside);
    boolean isSingle =
        !select.name().equals(Select.GROUP)
            && !context.relations().of(collection, select.name()).isMany();
    return isSingle ? new Output.SingleObject(name, plan) : new Output.Objects(name, plan);
  }

  private static Output field(String name, Expression expression) {
    return expression instanceof Expression.Field field && field.index() >= 0
        ? new Output.StoredField(name, field.index(), field.valueKind())
        : new Output.Computed(name, expression);
  }
}
