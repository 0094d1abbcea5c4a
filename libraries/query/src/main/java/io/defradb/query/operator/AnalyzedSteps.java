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
          .on(estimated.getFirst())
          .onAnyOf(estimated)
          .with("candidates", names)
          .opaque();
    }
    return switch (node) {
      case PlanNode.Scan scan -> new AnalyzedStep("scan").on(scan.collection());
      case PlanNode.DocIdLookup lookup -> new AnalyzedStep("docIdLookup").on(lookup.collection());
      case PlanNode.KeyLookup lookup -> new AnalyzedStep("keyLookup").on(lookup.collection());
      case PlanNode.IndexLookup(var collection, var index, _) ->
          new AnalyzedStep("indexLookup").on(collection).with("index", index.name());
      case PlanNode.IndexRange range -> new AnalyzedStep("indexRange").on(range.collection());
      case PlanNode.OrderedRange _ -> new AnalyzedStep("indexOrder").on(estimated.getFirst());
      case PlanNode.RelatedRange list ->
          new AnalyzedStep("rangeJoin")
              .with("relation", list.relation().name())
              .on(estimated.getFirst())
              .planning();
      case PlanNode.SemiJoin _ -> new AnalyzedStep("semiJoin").on(estimated.getFirst()).planning();
      case PlanNode.GroupHeads _ ->
          new AnalyzedStep("indexGroups").on(estimated.getFirst()).planning();
      case PlanNode.GroupPage _ ->
          new AnalyzedStep("groupPage").on(estimated.getFirst()).planning();
      case PlanNode.AsOf asOf -> new AnalyzedStep("asOf").on(asOf.collection());
      case PlanNode.View(var view, _) -> new AnalyzedStep("view").on(view);
      case PlanNode.MaterializedView(var view) -> new AnalyzedStep("materializedView").on(view);
      case PlanNode.Related _ ->
          throw new IllegalArgumentException("a join is described by its relation");
      case PlanNode.GroupMembers _, PlanNode.GroupSelectionRows _ ->
          new AnalyzedStep("groupMembers");
      case PlanNode.CommitScan _ -> new AnalyzedStep("commits").onAnyOf(analysis.catalog().all());
      case PlanNode.DocumentCommits _ -> new AnalyzedStep("commits");
      case PlanNode.Filter _ -> new AnalyzedStep("filter");
      case PlanNode.Sort(_, _, long wanted) when wanted > 0 ->
          new AnalyzedStep("sort").with("top", wanted);
      case PlanNode.Sort _ -> new AnalyzedStep("sort");
      case PlanNode.Limit _ -> new AnalyzedStep("limit");
      case PlanNode.Group _ -> new AnalyzedStep("group");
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
    return switch (node) {
      case PlanNode.OrderedRange ordered ->
          Stream.concat(
              ordered.parts().stream().map(PlanNode.OrderedPart::range),
              ordered.alternatives().all());
      case PlanNode.GroupPage page -> Stream.of(page.range());
      case PlanNode.GroupHeads heads -> heads.ranges().stream();
      case PlanNode.Filter(PlanNode.IndexRange range, _) -> range.ranges().all();
      default -> Stream.empty();
    };
  }

  /** Returns a text that plans share if they differ only in their values. */
  static String shape(PlanNode node) {
    PlanNode leaf = RowSelection.of(node).input();
    PlanNode plain = leaf instanceof PlanNode.IndexRange range ? range.fallback() : leaf;
    return node.getClass().getName()
        + " "
        + leaf.getClass().getName()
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
    CollectionField first = range.collection().fields().get(range.fields().getFirst());
    return range.fields().size() == 1 && ValueRange.isLink(first) ? first.name() : "@key";
  }
}
