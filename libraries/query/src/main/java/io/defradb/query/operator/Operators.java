package io.defradb.query.operator;

import io.defradb.db.DocumentCursor;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.multiformats.Cid;
import io.defradb.query.plan.PlanNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * A factory that turns the nodes of a query plan into executable pull-based operators, such as
 * scans, filters and sorts.
 */
final class Operators {
  private static final int SMALL_LOOKUP = 64;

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
    return switch (node.kind()) {
      case SCAN -> scan((PlanNode.Scan) node);
      case DOC_ID_LOOKUP ->
          new DocIdLookupOperator(
              executionContext.transaction(),
              executionContext.documents(),
              (PlanNode.DocIdLookup) node);
      case INDEX_LOOKUP ->
          new IndexLookupOperator(executionContext.documents(), (PlanNode.IndexLookup) node);
      case KEY_LOOKUP -> {
        var lookup = (PlanNode.KeyLookup) node;
        yield new DocumentOperator(
            executionContext.documents().byKey(lookup.collection(), lookup.key()));
      }
      case INDEX_RANGE -> range((PlanNode.IndexRange) node, above);
      case ORDERED_RANGE -> ordered((PlanNode.OrderedRange) node, above);
      case AS_OF -> asOf((PlanNode.AsOf) node);
      case VIEW -> new ViewOperator(executionContext, (PlanNode.View) node);
      case KEPT_VIEW -> executionContext.open((PlanNode.MaterializedView) node);
      case RELATED -> executionContext.related().open(((PlanNode.Related) node).relation(), above);
      case GROUP_MEMBERS -> rows(above.members().iterator());
      case DEALT -> rows(above.assigned(((PlanNode.GroupSelectionRows) node).slot()).iterator());
      case COMMIT_SCAN -> rows(executionContext.scanCommits((PlanNode.CommitScan) node));
      case DOCUMENT_COMMITS -> rows(executionContext.commits().ofDocument(above));
      case FILTER -> filter((PlanNode.Filter) node, above);
      case SORT -> sort((PlanNode.Sort) node, above);
      case LIMIT -> limit((PlanNode.Limit) node, above);
      case GROUP -> group((PlanNode.Group) node, above);
    };
  }

  private Operator rows(Iterator<? extends Row> rows) {
    return new RowsOperator(rows, executionContext.transaction());
  }

  private Operator scan(PlanNode.Scan node) {
    return new DocumentOperator(
        executionContext.documents().scan(node.collection(), null, node.isDeletedShown()));
  }

  private Operator ordered(PlanNode.OrderedRange node, Row above) {
    return node.sort().source() instanceof PlanNode.Filter filter && isSmallLookup(filter.source())
        ? fallBack(node.sort(), above, SkippedRange.FEW_DOCUMENTS)
        : OrderedRangeOperator.open(node, executionContext);
  }

  /** Returns whether an equality finds so few documents that opening a range would cost more. */
  private boolean isSmallLookup(PlanNode leaf) {
    PlanNode plain = leaf instanceof PlanNode.IndexRange range ? range.fallback() : leaf;
    return plain instanceof PlanNode.IndexLookup lookup
        && lookup.values().size() == 1
        && executionContext
            .documents()
            .hasAtMost(lookup.collection(), lookup.index(), lookup.values(), SMALL_LOOKUP);
  }

  private Operator range(PlanNode.IndexRange node, Row above) {
    if (isSmallLookup(node)) {
      return fallBack(node.fallback(), above, SkippedRange.FEW_DOCUMENTS);
    }
    List<Map.Entry<ValueRange, RangeReader>> readers = new ArrayList<>();
    for (ValueRange range : node.ranges()) {
      RangeReader reader = executionContext.range(range);
      if (reader != null) {
        readers.add(Map.entry(range, reader));
      }
    }
    readers.sort(Comparator.comparingLong(it -> it.getValue().size()));
    for (Map.Entry<ValueRange, RangeReader> reader : readers) {
      DocumentCursor documents = reader.getValue().byDocId();
      if (documents != null) {
        executionContext.noteRange(reader.getKey());
        return new DocumentOperator(documents);
      }
    }
    return fallBack(
        node.fallback(), above, readers.isEmpty() ? SkippedRange.NOT_SORTED : SkippedRange.SLOWER);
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
    return new FilterOperator(
        open(node.source(), above), node.condition(), executionContext.conditions());
  }

  private Operator sort(PlanNode.Sort node, Row above) {
    return new SortOperator(open(node.source(), above), node, executionContext);
  }

  private Operator limit(PlanNode.Limit node, Row above) {
    return new LimitOperator(open(node.source(), above), node.offset(), node.limit());
  }

  private Operator group(PlanNode.Group node, Row above) {
    return new GroupOperator(open(node.source(), above), node, executionContext);
  }
}
