package io.defradb.query.plan;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Aggregate;
import io.defradb.request.CommitSelect;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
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
      CollectionVersion collection, List<Selection> selections, Map<String, Expression> aliases) {
    var outputs = new Outputs();
    for (Selection selection : selections) {
      if (outputs.has(selection.responseName())) {
        continue;
      }
      outputs.add(output(collection, selection, aliases));
    }
    return outputs.sorted();
  }

  private Output output(
      CollectionVersion collection, Selection selection, Map<String, Expression> aliases) {
    String name = selection.responseName();
    return switch (selection) {
      case Selection.Field field -> field(name, selects.fields().of(collection, field.name()));
      case TypeName typeName -> new Output.FixedText(name, typeName.typeName());
      case CommitSelect version -> new Output.Objects(name, selects.commits().version(version));
      case Select select -> objects(name, collection, select);
      case Aggregate _, Similarity _ -> {
        Expression expression = aliases.get(name);
        if (expression == null) {
          throw new DefraException(ErrorCode.INTERNAL, "selection without a plan", "Name", name);
        }
        yield new Output.Computed(name, expression);
      }
    };
  }

  private Output objects(String name, CollectionVersion collection, Select select) {
    SelectPlan plan = selects.nested(collection, select);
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
