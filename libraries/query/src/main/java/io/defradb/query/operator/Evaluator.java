package io.defradb.query.operator;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.aggregate.Accumulator;
import io.defradb.query.aggregate.AggregateFunctions;
import io.defradb.query.aggregate.DotProducts;
import io.defradb.query.filter.FieldTests;
import io.defradb.query.filter.ValueOrder;
import io.defradb.query.plan.AggregateTarget;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowRange;
import io.defradb.query.plan.RowSelection;
import io.defradb.query.rule.PlanRules;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Computes the value of a query plan expression, such as a field, a related document's field or an
 * aggregate, for a given row.
 */
final class Evaluator {
  private static final long FIRST = 0;
  private static final long LAST = 4;

  private final ExecutionContext executionContext;
  private final RelatedTotals relatedTotals;
  private final Map<Expression.FirstRelatedValue, PlanNode> firstRelated = new IdentityHashMap<>();
  private final Map<Expression.PositionIn, Map<Value, Integer>> listPositions =
      new IdentityHashMap<>();
  private long aggregatedRows;

  Evaluator(ExecutionContext executionContext) {
    this.executionContext = executionContext;
    this.relatedTotals = new RelatedTotals(executionContext);
  }

  Value evaluate(Expression expression, Row row) {
    return switch (expression) {
      case Expression.Field field -> row.value(field.index());
      case Expression.RelatedId id -> relatedId(id, row);
      case Expression.RelatedValue related -> through(related, row);
      case Expression.FirstRelatedValue first -> ofFirst(first, row);
      case Expression.PositionIn position -> position(position, row);
      case Expression.FirstElement first -> firstElement(first, row);
      case Expression.JsonLeaf leaf -> leaf(leaf, row);
      case Expression.IndexPosition position -> indexPosition(position, row);
      case Expression.BucketStart start -> bucketStart(start, row);
      case Expression.Aggregated aggregated -> aggregate(aggregated, row);
      case Expression.DotProduct product -> similarity(product, row);
    };
  }

  private Value indexPosition(Expression.IndexPosition expression, Row row) {
    return new Value.Text(
        executionContext
            .ranges(expression.collection())
            .position(expression.index(), Objects.requireNonNull(row.document())));
  }

  private static Value bucketStart(Expression.BucketStart expression, Row row) {
    return row.value(expression.time().index()) instanceof Value.Text time
        ? new Value.Int(expression.bucket().start(DateTimes.instant(time.value())).getEpochSecond())
        : Value.NULL;
  }

  private Value relatedId(Expression.RelatedId expression, Row row) {
    Row related = executionContext.related().first(expression.relation(), row);
    return related == null ? Value.NULL : new Value.Text(related.docId().text());
  }

  private Value through(Expression.RelatedValue expression, Row row) {
    Row related = executionContext.related().first(expression.relation(), row);
    return related == null ? Value.NULL : evaluate(expression.inner(), related);
  }

  private Value ofFirst(Expression.FirstRelatedValue expression, Row row) {
    PlanNode plan =
        firstRelated.computeIfAbsent(
            expression,
            it ->
                PlanRules.rewrite(
                    new RowSelection(
                            new PlanNode.Related(it.relation()),
                            List.of(it.condition()),
                            it.order(),
                            RowRange.FIRST)
                        .plan()));
    try (Operator rows = executionContext.operators().open(plan, row)) {
      Row first = rows.next();
      return first == null ? Value.NULL : evaluate(expression.inner(), first);
    }
  }

  private Value position(Expression.PositionIn expression, Row row) {
    Value value = evaluate(expression.inner(), row);
    FieldKind kind = expression.inner().valueKind();
    List<Value> listed =
        kind.element() != null && value instanceof Value.Items(var items) ? items : List.of(value);
    Map<Value, Integer> positions = listPositions.computeIfAbsent(expression, Evaluator::positions);
    int first = expression.values().size();
    for (Value it : listed) {
      first = Math.min(first, positions.getOrDefault(it, first));
    }
    return new Value.Int(first);
  }

  private static Map<Value, Integer> positions(Expression.PositionIn list) {
    FieldKind kind = list.inner().valueKind();
    Map<Value, Integer> positions =
        new TreeMap<>(ValueOrder.of(kind.element() == null ? kind : kind.element()));
    for (int i = 0; i < list.values().size(); i++) {
      positions.putIfAbsent(list.values().get(i), i);
    }
    return positions;
  }

  private Value firstElement(Expression.FirstElement expression, Row row) {
    Value first = null;
    if (evaluate(expression.list(), row) instanceof Value.Items items) {
      ValueOrder order = ValueOrder.of(expression.valueKind());
      for (Value element : items.values()) {
        if (expression.test().matches(element)
            && (first == null || order.compare(element, first) < 0 != expression.isGreatest())) {
          first = element;
        }
      }
    }
    return first == null ? Value.NULL : first;
  }

  private Value leaf(Expression.JsonLeaf expression, Row row) {
    Value found = FieldTests.at(evaluate(expression.inner(), row), expression.path());
    Value leaf =
        found == null || found instanceof Value.Items || found instanceof Value.Fields
            ? Value.NULL
            : found;
    return switch (expression.part()) {
      case VALUE -> leaf;
      case KIND_UNSET_FIRST -> new Value.Int(leaf.isNull() ? FIRST : rank(leaf));
      case KIND_UNSET_LAST -> new Value.Int(leaf.isNull() ? LAST : rank(leaf));
    };
  }

  private static long rank(Value leaf) {
    return switch (leaf.type()) {
      case INT, FLOAT64, FLOAT32 -> 1;
      case TEXT -> 2;
      default -> 3;
    };
  }

  private static Value similarity(Expression.DotProduct expression, Row row) {
    Value known = row.slot(expression.slot());
    if (known != null) {
      return known;
    }
    Value product = DotProducts.of(row.value(expression.fieldIndex()), expression.vector());
    row.fill(expression.slot(), product);
    return product;
  }

  /**
   * Computes an aggregate once per row, because a filter, an order and the response may all use it.
   */
  private Value aggregate(Expression.Aggregated expression, Row row) {
    Value known = row.slot(expression.slot());
    if (known != null) {
      return known;
    }
    Analysis analysis = executionContext.analysis();
    Value result =
        analysis == null
            ? compute(expression, row)
            : analysis.run(
                expression, () -> AnalyzedSteps.of(expression), () -> compute(expression, row));
    row.fill(expression.slot(), result);
    return result;
  }

  private Value compute(Expression.Aggregated expression, Row row) {
    Value known = relatedTotals.find(expression, row);
    if (known != null) {
      return known;
    }
    long before = aggregatedRows + executionContext.discarded().total();
    Accumulator accumulator =
        AggregateFunctions.byName(expression.function()).start(expression.valueKind());
    for (AggregateTarget target : expression.targets()) {
      add(target, row, accumulator);
    }
    relatedTotals.noteRead(
        expression, aggregatedRows + executionContext.discarded().total() - before);
    return accumulator.result();
  }

  void add(AggregateTarget target, Row row, Accumulator accumulator) {
    switch (target) {
      case AggregateTarget.Rows rows -> addRows(rows, row, accumulator);
      case AggregateTarget.WholeCollection whole -> addCollection(whole, accumulator);
      case AggregateTarget.Elements elements -> addElements(elements, row, accumulator);
      case AggregateTarget.Links _ -> addLinks(row, accumulator);
    }
  }

  private void addRows(AggregateTarget.Rows target, Row row, Accumulator accumulator) {
    Expression value = target.value();
    try (Operator rows = executionContext.operators().open(target.rows(), row)) {
      for (Row member = rows.next(); member != null; member = rows.next()) {
        aggregatedRows++;
        accumulator.add(value == null ? Value.NULL : evaluate(value, member));
      }
    }
  }

  private void addCollection(AggregateTarget.WholeCollection target, Accumulator accumulator) {
    Supplier<Long> all = () -> executionContext.documents().count(target.collection(), false);
    Analysis analysis = executionContext.analysis();
    long stored =
        analysis == null ? all.get() : analysis.run(target, () -> AnalyzedSteps.of(target), all);
    long count = Math.max(stored - target.offset(), 0);
    accumulator.addMembers(Math.min(count, target.limit()));
  }

  private static void addElements(
      AggregateTarget.Elements target, Row row, Accumulator accumulator) {
    if (!(row.value(target.fieldIndex()) instanceof Value.Items items)) {
      return;
    }
    List<Value> elements = new ArrayList<>();
    for (Value element : items.values()) {
      if (target.filter().matches(element)) {
        elements.add(element);
      }
    }
    switch (target.sorting()) {
      case AS_STORED -> {
        // The elements are already in the requested order.
      }
      case ASCENDING -> elements.sort(ValueOrder.PLAIN);
      case DESCENDING -> elements.sort(ValueOrder.PLAIN.reversed());
    }
    elements.stream().skip(target.offset()).limit(target.limit()).forEach(accumulator::add);
  }

  private static void addLinks(Row row, Accumulator accumulator) {
    CommitRow commit = row.commit();
    if (commit != null) {
      accumulator.addMembers((long) commit.block().heads().size() + commit.block().links().size());
    }
  }
}
