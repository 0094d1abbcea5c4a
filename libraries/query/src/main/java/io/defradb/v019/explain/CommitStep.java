package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.query.plan.PlanNode;
import io.defradb.request.CommitSelect;
import java.util.List;

/**
 * Imitates the Go implementation's {@code dagScanNode}, the query plan operator that reads commits,
 * only to produce GraphQL {@code @explain} output. It reads the commits that a query selects, or
 * those of given documents.
 */
final class CommitStep extends Step {
  private static final String COMPOSITE = "_C";

  private final ExplainContext context;
  private final CommitSelect select;
  private long rows = -1;
  private long returned;

  CommitStep(ExplainContext context, CommitSelect select) {
    super("dagScanNode", written(select));
    this.context = context;
    this.select = select;
  }

  private static Value written(CommitSelect select) {
    boolean isLatest = select.kind() == CommitSelect.Kind.LATEST_COMMITS;
    String fieldName = select.isFieldNameNull() ? "" : select.fieldName();
    if (isLatest && fieldName == null) {
      fieldName = COMPOSITE;
    }
    List<String> prefixes =
        select.docId() == null
            ? List.of()
            : List.of("/d/" + select.docId() + (COMPOSITE.equals(fieldName) ? "/C" : ""));
    return new ExplainJsonBuilder()
        .with("cid", Value.text(select.cid()))
        .with("fieldName", Value.text(fieldName))
        .with("prefixes", ExplainJsonBuilder.texts(prefixes))
        .done();
  }

  @Override
  boolean advance() {
    if (rows < 0) {
      var scan = (PlanNode.CommitScan) ExplainContext.ungrouped(context.rows(select));
      rows = context.count(scan);
      count(otherHeads(scan));
    }
    return returned++ < rows;
  }

  /** Returns the number of heads of other fields, which are read as well. */
  private long otherHeads(PlanNode.CommitScan scan) {
    boolean isLatest = select.kind() == CommitSelect.Kind.LATEST_COMMITS;
    String fieldName = scan.fieldName();
    return isLatest || fieldName == null || fieldName.equals(COMPOSITE) || scan.cid() != null
        ? 0
        : context.count(new PlanNode.CommitScan(scan.docId(), null, null, false, 1L))
            - context.count(new PlanNode.CommitScan(scan.docId(), null, fieldName, false, 1L));
  }

  /** Reads the composite commits of a document. */
  void readAll(StoredDocument document) {
    String docId = document.docId().text();
    long commits = 0;
    for (Cid head : document.pastHeads()) {
      commits +=
          context.count(
              new PlanNode.CommitScan(docId, head.toString(), null, false, Long.MAX_VALUE));
    }
    if (document.pastHeads().isEmpty()) {
      commits = context.count(new PlanNode.CommitScan(docId, null, COMPOSITE, false, null));
    }
    count(commits + 1);
  }
}
