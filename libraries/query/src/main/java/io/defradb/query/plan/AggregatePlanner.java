package io.defradb.query.plan;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.query.aggregate.AggregateFunctions;
import io.defradb.query.filter.FieldTests;
import io.defradb.query.filter.ValueTest;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The part of the query planner that plans aggregates, such as {@code _count} and {@code _sum},
 * over collections, relations, groups, arrays and commit links.
 */
final class AggregatePlanner {
  static final String COUNT = "_count";

  static final Filter.Condition IS_SET = new Filter.Condition.Compare("_ne", Value.NULL);

  private static final String VERSION = "_version";
  private static final String LINKS = "links";

  private final PlanContext context;
  private final SelectPlanner selects;

  AggregatePlanner(PlanContext context, SelectPlanner selects) {
    this.context = context;
    this.selects = selects;
  }

  /** Plans a top-level aggregate, whose targets are collections. */
  Expression.Aggregated top(Aggregate aggregate) {
    var targets = new ArrayList<AggregateTarget>();
    for (Aggregate.Target target : aggregate.targets()) {
      CollectionVersion collection = context.collection(target.host());
      boolean isView = collection.isView();
      if (aggregate.function().equals(COUNT) && target.filter() == null && !isView) {
        RowRange range = range(target);
        targets.add(new AggregateTarget.WholeCollection(collection, range.offset(), range.limit()));
      } else {
        targets.add(rows(aggregate, target, selects.leaf(collection, null, false), collection));
      }
    }
    return aggregated(aggregate, targets);
  }

  /**
   * Plans an aggregate over a document or group.
   *
   * @param siblings all selections of the same object
   */
  Expression.Aggregated ofDocument(
      CollectionVersion collection, Aggregate aggregate, List<Selection> siblings) {
    var targets = new ArrayList<AggregateTarget>();
    for (Aggregate.Target target : aggregate.targets()) {
      targets.add(target(collection, aggregate, target, siblings));
    }
    return aggregated(aggregate, targets);
  }

  /** Plans an aggregate over a commit or a group of commits. */
  Expression.Aggregated ofCommit(Aggregate aggregate) {
    var targets = new ArrayList<AggregateTarget>();
    for (Aggregate.Target target : aggregate.targets()) {
      if (target.host().equals(LINKS)) {
        targets.add(new AggregateTarget.Links());
      } else if (target.host().equals(Select.GROUP)) {
        PlanNode rows = new Pipeline(new PlanNode.GroupMembers()).limit(range(target)).rows();
        targets.add(new AggregateTarget.Rows(rows, commitValue(target.field())));
      } else {
        throw FieldResolver.notFound(target.host());
      }
    }
    return aggregated(aggregate, targets);
  }

  private Expression.Aggregated aggregated(Aggregate aggregate, List<AggregateTarget> targets) {
    int times = 0;
    int decimals = 0;
    for (AggregateTarget target : targets) {
      times += target.valueKind() == FieldKind.DATE_TIME ? 1 : 0;
      decimals += target.valueKind() == FieldKind.DECIMAL ? 1 : 0;
    }
    if (decimals > 0 && decimals < targets.size()) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "decimals cannot be aggregated together with other values: use two aggregates",
          "Name",
          aggregate.responseName());
    }
    if (times > 0
        && (times < targets.size()
            || !AggregateFunctions.byName(aggregate.function()).isForTimes())) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "only _min and _max apply to times, and not together with numbers",
          "Name",
          aggregate.responseName());
    }
    return new Expression.Aggregated(context.nextSlot(), aggregate.function(), targets);
  }

  private static RowRange range(Aggregate.Target target) {
    return RowRange.of(target.page());
  }

  private static @Nullable Expression commitValue(@Nullable String field) {
    return field == null
        ? null
        : CommitField.byName(field).orElseThrow(() -> FieldResolver.notFound(field)).expression();
  }

  private AggregateTarget target(
      CollectionVersion collection,
      Aggregate aggregate,
      Aggregate.Target target,
      List<Selection> siblings) {
    String host = target.host();
    if (host.equals(Select.GROUP)) {
      return listed(aggregate, target, new PlanNode.GroupMembers(), collection, siblings);
    }
    if (host.equals(VERSION)) {
      PlanNode rows = new Pipeline(new PlanNode.DocumentCommits()).limit(range(target)).rows();
      return new AggregateTarget.Rows(rows, commitValue(target.field()));
    }
    Optional<Relation> relation = context.relations().find(collection, host);
    if (relation.isPresent()) {
      var related = new PlanNode.Related(relation.get());
      return listed(aggregate, target, related, relation.get().target(), siblings);
    }
    return elements(collection, target);
  }

  private AggregateTarget rows(
      Aggregate aggregate, Aggregate.Target target, PlanNode leaf, CollectionVersion collection) {
    String name = target.field();
    if (name != null
        && target.isOfAggregates()
        && selects.fields().find(collection, name).isEmpty()) {
      throw FieldResolver.notFound(name)
          .with(
              "Reason",
              "an aggregate of aggregates works inside a document or group, and needs a selection"
                  + " of the same list that has the inner aggregate");
    }
    Expression value =
        target.field() == null ? null : selects.fields().of(collection, target.field());
    boolean isMax = aggregate.function().equals("_max");
    boolean isExtreme = isMax || aggregate.function().equals("_min");
    if (isExtreme
        && (leaf instanceof PlanNode.Scan || leaf instanceof PlanNode.Related)
        && value instanceof Expression.Field field
        && target.order().isEmpty()
        && !target.page().isGiven()) {
      RowSelection all = RowSelection.of(selects.taken(leaf, collection, target).rows());
      PlanNode first = context.rewrite(all.extreme(field, isMax).plan());
      if (first instanceof PlanNode.RelatedRange
          || first instanceof PlanNode.SemiJoin
          || RowSelection.of(first).input() instanceof PlanNode.OrderedRange) {
        return new AggregateTarget.Rows(first, value);
      }
    }
    boolean isRounded =
        !isExtreme
            && value != null
            && (value.valueKind() == FieldKind.FLOAT64 || value.valueKind() == FieldKind.FLOAT32);
    return new AggregateTarget.Rows(selects.rows(leaf, collection, target, isRounded), value);
  }

  /** Plans a target over related documents or group members: a field, or an inner aggregate. */
  private AggregateTarget listed(
      Aggregate aggregate,
      Aggregate.Target target,
      PlanNode leaf,
      CollectionVersion collection,
      List<Selection> siblings) {
    boolean isField = target.field() != null && collection.field(target.field()).isPresent();
    InnerAggregate inner = isField ? null : InnerAggregate.find(target, siblings).orElse(null);
    if (inner == null) {
      return rows(aggregate, target, leaf, collection);
    }
    Map<String, Expression> aliases = selects.aliases(collection, inner.list().selections());
    Pipeline rows = selects.unlimited(leaf, collection, inner.rows(), aliases).limit(range(target));
    return new AggregateTarget.Rows(
        context.rewrite(rows.rows()), aliases.get(inner.aggregate().responseName()));
  }

  private AggregateTarget elements(CollectionVersion collection, Aggregate.Target target) {
    CollectionField field =
        collection.field(target.host()).orElseThrow(() -> FieldResolver.notFound(target.host()));
    if (!(field.kind() instanceof SchemaFieldKind.Scalar scalar)
        || scalar.kind().element() == null) {
      throw FieldResolver.notFound(target.host());
    }
    ValueTest test =
        target.elementFilter() == null
            ? ValueTest.EVERYTHING
            : FieldTests.of(
                scalar.kind().element(), target.elementFilter(), context.semantics().comparisons());
    AggregateTarget.Elements.Sorting sorting = AggregateTarget.Elements.Sorting.AS_STORED;
    if (!target.order().isEmpty()) {
      sorting =
          target.order().getFirst().isDescending()
              ? AggregateTarget.Elements.Sorting.DESCENDING
              : AggregateTarget.Elements.Sorting.ASCENDING;
    }
    RowRange range = range(target);
    return new AggregateTarget.Elements(
        collection.indexOf(target.host()), test, sorting, range.offset(), range.limit());
  }
}
