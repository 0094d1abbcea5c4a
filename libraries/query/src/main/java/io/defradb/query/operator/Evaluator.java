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
    return switch (expression.kind()) {
      case FIELD -> row.value(((Expression.Field) expression).index());
      case RELATED_ID -> relatedId((Expression.RelatedId) expression, row);
      case THROUGH -> through((Expression.RelatedValue) expression, row);
      case OF_FIRST -> ofFirst((Expression.FirstRelatedValue) expression, row);
      case POSITION_IN -> position((Expression.PositionIn) expression, row);
      case FIRST_ELEMENT -> firstElement((Expression.FirstElement) expression, row);
      case JSON_LEAF -> leaf((Expression.JsonLeaf) expression, row);
      case INDEX_POSITION -> indexPosition((Expression.IndexPosition) expression, row);
      case TIME_BUCKET -> bucketStart((Expression.BucketStart) expression, row);
      case AGGREGATE -> aggregate((Expression.Aggregated) expression, row);
      case SIMILARITY -> similarity((Expression.DotProduct) expression, row);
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
    boolean isOfElements = kind.element() != null && value instanceof Value.Items;
    Map<Value, Integer> positions = listPositions.computeIfAbsent(expression, Evaluator::positions);
    int first = expression.values().size();
    for (Value it : isOfElements ? ((Value.Items) value).values() : List.of(value)) {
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
    switch (target.kind()) {
      case ROWS -> addRows((AggregateTarget.Rows) target, row, accumulator);
      case COLLECTION -> addCollection((AggregateTarget.WholeCollection) target, accumulator);
      case ELEMENTS -> addElements((AggregateTarget.Elements) target, row, accumulator);
      case LINKS -> addLinks(row, accumulator);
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
