package io.defradb.query.operator;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.AggregateTarget;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.FieldResolver;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Relation;
import io.defradb.schema.IndexDescription;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the parts of a plan for an {@link Analysis}, by names and never by values. */
final class AnalyzedSteps {
  private AnalyzedSteps() {}

  static AnalyzedStep of(PlanNode node, Analysis analysis) {
    List<ValueRange> ranges = ranges(node);
    if (!ranges.isEmpty() && analysis.canHideDocuments(ranges.get(0).collection())) {
      String names =
          ranges.stream().map(AnalyzedSteps::indexName).distinct().collect(Collectors.joining(","));
      return new AnalyzedStep("indexSearch")
          .on(ranges.get(0).collection())
          .with("candidates", names)
          .opaque();
    }
    return switch (node.kind()) {
      case SCAN -> new AnalyzedStep("scan").on(((PlanNode.Scan) node).collection());
      case DOC_ID_LOOKUP ->
          new AnalyzedStep("docIdLookup").on(((PlanNode.DocIdLookup) node).collection());
      case KEY_LOOKUP -> new AnalyzedStep("keyLookup").on(((PlanNode.KeyLookup) node).collection());
      case INDEX_LOOKUP -> {
        var lookup = (PlanNode.IndexLookup) node;
        yield new AnalyzedStep("indexLookup")
            .on(lookup.collection())
            .with("index", lookup.index().name());
      }
      case INDEX_RANGE ->
          new AnalyzedStep("indexRange")
              .on(((PlanNode.IndexRange) node).ranges().get(0).collection());
      case ORDERED_RANGE -> new AnalyzedStep("indexOrder").on(ranges.get(0).collection());
      case AS_OF -> new AnalyzedStep("asOf").on(((PlanNode.AsOf) node).collection());
      case VIEW -> new AnalyzedStep("view").on(((PlanNode.View) node).view());
      case KEPT_VIEW ->
          new AnalyzedStep("materializedView").on(((PlanNode.MaterializedView) node).view());
      case RELATED -> throw new IllegalArgumentException("a join is described by its relation");
      case GROUP_MEMBERS, DEALT -> new AnalyzedStep("groupMembers");
      case COMMIT_SCAN -> new AnalyzedStep("commits").onAnyOf(analysis.catalog().all());
      case DOCUMENT_COMMITS -> new AnalyzedStep("commits");
      case FILTER -> new AnalyzedStep("filter");
      case SORT -> {
        long wanted = ((PlanNode.Sort) node).rowsWanted();
        yield wanted > 0 ? new AnalyzedStep("sort").with("top", wanted) : new AnalyzedStep("sort");
      }
      case LIMIT -> new AnalyzedStep("limit");
      case GROUP -> new AnalyzedStep("group");
    };
  }

  /**
   * Returns the ranges among which a node chooses while it runs. The rows of a filter above a range
   * do not depend on that choice, but those of the range do.
   */
  private static List<ValueRange> ranges(PlanNode node) {
    if (node instanceof PlanNode.OrderedRange ordered) {
      return Stream.concat(Stream.of(ordered.range()), ordered.alternatives().stream()).toList();
    }
    return node instanceof PlanNode.Filter filter
            && filter.source() instanceof PlanNode.IndexRange range
        ? range.ranges()
        : List.of();
  }

  /** Describes a join, given the index that finds the related documents. */
  static AnalyzedStep of(Relation relation, @Nullable IndexDescription index) {
    String method =
        relation.isEmbedded()
            ? "embedded"
            : relation.isPrimary() ? "docIdJoin" : index == null ? "scanJoin" : "indexJoin";
    AnalyzedStep step =
        new AnalyzedStep(method).with("relation", relation.name()).on(relation.target());
    return index == null ? step : step.with("index", index.name());
  }

  static AnalyzedStep of(Expression.Aggregated aggregate) {
    return new AnalyzedStep("aggregate").with("function", aggregate.function());
  }

  static AnalyzedStep of(AggregateTarget.WholeCollection counted) {
    return new AnalyzedStep("countKeys").on(counted.collection());
  }

  static String indexName(ValueRange range) {
    return range.collection().indexes().stream()
        .filter(index -> !range.fields().isEmpty())
        .filter(index -> ValueRange.fieldsOf(range.collection(), index).equals(range.fields()))
        .map(IndexDescription::name)
        .findFirst()
        .orElse(FieldResolver.DOC_ID);
  }
}
