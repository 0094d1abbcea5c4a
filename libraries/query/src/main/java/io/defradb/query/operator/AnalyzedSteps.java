package io.defradb.query.operator;

import io.defradb.db.ValueRange;
import io.defradb.query.plan.AggregateTarget;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.FieldResolver;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.Relation;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.RowSelection;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the parts of a plan for an {@link Analysis}, by names and never by values. */
final class AnalyzedSteps {
  private AnalyzedSteps() {}

  static AnalyzedStep of(PlanNode node, Analysis analysis) {
    List<CollectionVersion> estimated = estimated(node);
    if (estimated.stream().anyMatch(analysis::canHideDocuments)) {
      String names =
          ranges(node).map(AnalyzedSteps::indexName).distinct().collect(Collectors.joining(","));
      return new AnalyzedStep("indexSearch")
          .on(estimated.get(0))
          .onAnyOf(estimated)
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
          new AnalyzedStep("indexRange").on(((PlanNode.IndexRange) node).collection());
      case ORDERED_RANGE -> new AnalyzedStep("indexOrder").on(estimated.get(0));
      case RELATED_RANGE ->
          new AnalyzedStep("rangeJoin")
              .with("relation", ((PlanNode.RelatedRange) node).relation().name())
              .on(estimated.get(0))
              .planning();
      case SEMI_JOIN -> new AnalyzedStep("semiJoin").on(estimated.get(0)).planning();
      case GROUP_HEADS -> new AnalyzedStep("indexGroups").on(estimated.get(0)).planning();
      case GROUP_PAGE -> new AnalyzedStep("groupPage").on(estimated.get(0)).planning();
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
   * Returns the collections by whose sizes a node chooses its way while it runs. The rows of a
   * filter above a range do not depend on that choice, but those of the range do.
   */
  private static List<CollectionVersion> estimated(PlanNode node) {
    if (node instanceof PlanNode.SemiJoin join) {
      List<CollectionVersion> all = new ArrayList<>(List.of(join.collection()));
      for (RowCondition.HasRelated condition : join.conditions()) {
        all.add(condition.relation().target());
        all.addAll(estimated(condition.matching()));
      }
      return all;
    }
    return node instanceof PlanNode.RelatedRange list
        ? List.of(list.relation().target())
        : ranges(node).limit(1).map(ValueRange::collection).toList();
  }

  private static Stream<ValueRange> ranges(PlanNode node) {
    if (node instanceof PlanNode.OrderedRange ordered) {
      return Stream.concat(
          ordered.parts().stream().map(PlanNode.OrderedPart::range), ordered.alternatives().all());
    }
    if (node instanceof PlanNode.GroupPage page) {
      return Stream.of(page.range());
    }
    if (node instanceof PlanNode.GroupHeads heads) {
      return heads.ranges().stream();
    }
    return node instanceof PlanNode.Filter filter
            && filter.source() instanceof PlanNode.IndexRange range
        ? range.ranges().all()
        : Stream.empty();
  }

  /** Returns a text that plans share if they differ only in their values. */
  static String shape(PlanNode node) {
    PlanNode leaf = RowSelection.of(node).input();
    PlanNode plain = leaf instanceof PlanNode.IndexRange range ? range.fallback() : leaf;
    return node.kind()
        + " "
        + leaf.kind()
        + (plain instanceof PlanNode.Scan scan ? " " + scan.collection().name() : "");
  }

  /** Describes a join, given whether an index finds the documents that have the link. */
  static AnalyzedStep of(Relation relation, boolean isIndexed) {
    String method =
        relation.isEmbedded()
            ? "embedded"
            : relation.isPrimary() ? "docIdJoin" : isIndexed ? "indexJoin" : "scanJoin";
    AnalyzedStep step =
        new AnalyzedStep(method).with("relation", relation.name()).on(relation.target());
    IndexDescription index = relation.keyIndexDescription();
    return method.equals("indexJoin")
        ? step.with(
            "index",
            index == null
                ? relation.target().fields().get(relation.keyIndex()).name()
                : index.name())
        : step;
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
        .orElseGet(() -> builtInName(range));
  }

  private static String builtInName(ValueRange range) {
    if (range.fields().isEmpty()) {
      return FieldResolver.DOC_ID;
    }
    CollectionField first = range.collection().fields().get(range.fields().get(0));
    return range.fields().size() == 1 && ValueRange.isLink(first) ? first.name() : "@key";
  }
}
