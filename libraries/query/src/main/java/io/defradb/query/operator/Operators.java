package io.defradb.query.operator;

import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.multiformats.Cid;
import io.defradb.query.plan.PlanNode;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * A factory that turns the nodes of a query plan into executable pull-based operators, such as
 * scans, filters and sorts.
 */
final class Operators {

  private final ExecutionContext executionContext;

  Operators(ExecutionContext executionContext) {
    this.executionContext = executionContext;
  }

  /**
   * Opens a plan node.
   *
   * @param above the enclosing row, to which related documents and group members belong
   */
  Operator open(PlanNode node, Row above) {
    Analysis analysis = executionContext.analysis();
    return analysis == null || node instanceof PlanNode.Related // a join records itself
        ? create(node, above)
        : analysis.open(node, () -> AnalyzedSteps.of(node, analysis), () -> create(node, above));
  }

  /** Opens the plan that replaces a range. */
  Operator fallBack(PlanNode node, Row above, SkippedRange reason) {
    Analysis analysis = executionContext.analysis();
    if (analysis != null) {
      analysis.noteFallback(reason.text());
    }
    return open(node, above);
  }

  private Operator create(PlanNode node, Row above) {
    return switch (node) {
      case PlanNode.Scan scan -> scan(scan);
      case PlanNode.DocIdLookup lookup ->
          new DocIdLookupOperator(
              executionContext.transaction(), executionContext.documents(), lookup);
      case PlanNode.IndexLookup lookup ->
          new IndexLookupOperator(executionContext.documents(), lookup);
      case PlanNode.KeyLookup(var collection, var key) ->
          new DocumentOperator(executionContext.documents().byKey(collection, key));
      case PlanNode.IndexRange range -> range(range, above);
      case PlanNode.OrderedRange ordered -> OrderedRangeOperator.open(ordered, executionContext);
      case PlanNode.AsOf asOf -> asOf(asOf);
      case PlanNode.View view -> new ViewOperator(executionContext, view);
      case PlanNode.MaterializedView view -> executionContext.open(view);
      case PlanNode.Related(var relation) -> executionContext.related().open(relation, above);
      case PlanNode.RelatedRange list ->
          chosen(executionContext.related().choose(list, above), list.fallback(), above);
      case PlanNode.SemiJoin join ->
          chosen(executionContext.semiJoins().choose(join), join.fallback(), above);
      case PlanNode.GroupHeads heads -> new GroupHeadsOperator(heads, executionContext);
      case PlanNode.GroupPage page -> new GroupPageOperator(page, executionContext);
      case PlanNode.GroupMembers _ ->
          above instanceof AllMembers members ? members.open() : rows(Collections.emptyIterator());
      case PlanNode.GroupSelectionRows(int slot) -> rows(above.assigned(slot).iterator());
      case PlanNode.CommitScan scan -> rows(executionContext.scanCommits(scan));
      case PlanNode.DocumentCommits _ -> rows(executionContext.commits().ofDocument(above));
      case PlanNode.Filter filter -> filter(filter, above);
      case PlanNode.Sort sort -> sort(sort, above);
      case PlanNode.Limit limit -> limit(limit, above);
      case PlanNode.Group group -> new GroupOperator(group, above, executionContext);
    };
  }

  private Operator rows(Iterator<? extends Row> rows) {
    return new RowsOperator(rows, executionContext.transaction());
  }

  private Operator scan(PlanNode.Scan node) {
    return new DocumentOperator(
        executionContext.documents().scan(node.collection(), null, node.isDeletedShown()));
  }

  private Operator range(PlanNode.IndexRange node, Row above) {
    if (executionContext.costs().isSmallLookup(node)) {
      return fallBack(node.fallback(), above, SkippedRange.FEW_DOCUMENTS);
    }
    List<ReadCosts.Found> options =
        executionContext.costs().options(node.collection(), node.ranges());
    for (ReadCosts.Found option : options) {
      boolean isPage =
          option.ranges().size() == 1 && option.ranges().getFirst().docIds().isBounded();
      DocumentCursor documents = isPage ? option.readers().getFirst().byDocId() : null;
      if (documents == null) {
        documents = executionContext.ranges(node.collection()).union(option.readers());
      }
      if (documents != null) {
        option.ranges().stream().findFirst().ifPresent(executionContext::noteRange);
        return new DocumentOperator(documents);
      }
    }
    return fallBack(
        node.fallback(), above, options.isEmpty() ? SkippedRange.NOT_SORTED : SkippedRange.SLOWER);
  }

  @SuppressWarnings("ReferenceEquality") // a plan is chosen, not compared
  private Operator chosen(PlanNode plan, PlanNode fallback, Row above) {
    Analysis analysis = executionContext.analysis();
    if (analysis != null && plan == fallback) {
      analysis.noteFallback("");
    }
    return open(plan, above);
  }

  private Operator asOf(PlanNode.AsOf node) {
    Cid cid = Cid.fromText(node.cid());
    List<StoredDocument> found =
        executionContext
            .documents()
            .asOf(node.collection(), cid, node.isDeletedShown(), executionContext.budget()::take);
    return rows(
        found.stream()
            .filter(it -> node.docIds() == null || node.docIds().contains(it.docId().text()))
            .map(DocumentRow::new)
            .iterator());
  }

  private Operator filter(PlanNode.Filter node, Row above) {
    return new FilterOperator(open(node.source(), above), node, executionContext);
  }

  private Operator sort(PlanNode.Sort node, Row above) {
    return new SortOperator(open(node.source(), above), node, executionContext);
  }

  private Operator limit(PlanNode.Limit node, Row above) {
    return new LimitOperator(open(node.source(), above), node.offset(), node.limit());
  }
}
