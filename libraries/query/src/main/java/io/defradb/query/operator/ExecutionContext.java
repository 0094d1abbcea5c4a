package io.defradb.query.operator;

import io.defradb.acp.CollectionRights;
import io.defradb.acp.Principal;
import io.defradb.dag.SignatureBlock;
import io.defradb.db.CollectionRanges;
import io.defradb.db.CommitAccess;
import io.defradb.db.DocIdList;
import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.ValueRange;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.lens.Lenses;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.query.plan.Expression;
import io.defradb.query.plan.PlanNode;
import io.defradb.query.plan.RowCondition;
import io.defradb.query.plan.SelectPlan;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes a query plan and holds the state that its operators share: the transaction, the memory
 * budget and the join caches. It caches related documents, so create a new one after every write.
 * Not thread-safe; no cursor stays open when a public method returns.
 */
public final class ExecutionContext {
  private final Transaction transaction;
  private final Principal principal;
  private final CollectionRights rights;
  private final DocumentReader documents;
  private final MemoryBudget budget;
  private final QueryLimits limits;
  private final RelatedDocuments related;
  private final CommitSource commits;
  private final DiscardedRows discarded;
  private final Map<String, CollectionRanges> ranges = new HashMap<>();
  private final ReadCosts costs = new ReadCosts(this);
  private final SemiJoins semiJoins = new SemiJoins(this);
  private final SelectedRelatedConditions selectedRelatedConditions =
      new SelectedRelatedConditions(this);
  private final Evaluator evaluator = new Evaluator(this);
  private final Conditions conditions = new Conditions(this);
  private final Operators operators = new Operators(this);
  private final RowWriter writer = new RowWriter(this);
  private @Nullable Analysis analysis;
  private @Nullable Function<CollectionVersion, PlanNode.View> viewPlanner;

  /** Creates a context in which relations ignore deleted documents. */
  public ExecutionContext(Transaction transaction, Principal principal, QueryLimits limits) {
    this(transaction, principal, limits, false);
  }

  /**
   * Creates a context.
   *
   * @param isDeletedShown whether relations include deleted documents
   */
  public ExecutionContext(
      Transaction transaction, Principal principal, QueryLimits limits, boolean isDeletedShown) {
    this(transaction, principal, limits, isDeletedShown, limits.newBudget());
  }

  /** Creates a context that counts its memory in {@code budget}. */
  public ExecutionContext(
      Transaction transaction,
      Principal principal,
      QueryLimits limits,
      boolean isDeletedShown,
      MemoryBudget budget) {
    this.transaction = transaction;
    this.principal = principal;
    this.rights = principal.rights();
    this.documents = transaction.documents(principal);
    this.budget = budget;
    this.limits = limits;
    this.related = new RelatedDocuments(this, isDeletedShown);
    this.discarded = new DiscardedRows(transaction);
    this.commits =
        new CommitSource(
            transaction.commits(),
            transaction.catalog(),
            new CommitAccess(transaction, principal),
            budget);
  }

  /** Records the operators that run from now on, unless {@code recorder} is null. */
  public ExecutionContext analyzedBy(@Nullable Analysis recorder) {
    this.analysis = recorder;

    return this;
  }

  /** Writes the rows of a plan as a list. */
  public void write(SelectPlan plan, JsonWriter out) {
    writer.writeAll(plan, new RootRow(), out);
  }

  /** Writes a top-level aggregate. */
  public void write(Expression.Aggregated aggregate, JsonWriter out) {
    out.value(evaluator.evaluate(aggregate, new RootRow()));
  }

  /** Returns the DocIDs of all rows of a plan. */
  public DocIdList docIds(PlanNode rows) {
    var docIds = new DocIdList.Builder();
    try (Operator operator = operators.open(rows, new RootRow())) {
      for (Row row = operator.next(); row != null; row = operator.next()) {
        budget.take(DocIdList.ELEMENT_BYTES);
        docIds.add(row.docId());
      }
    }
    return docIds.build();
  }

  /** Returns the number of rows of a plan. */
  public long count(PlanNode rows) {
    long count = 0;
    try (Operator operator = operators.open(rows, new RootRow())) {
      while (operator.next() != null) {
        count++;
      }
    }
    return count;
  }

  /** Returns whether a document meets a condition. */
  public boolean isMet(RowCondition condition, StoredDocument document) {
    return conditions.isMet(condition, new DocumentRow(document));
  }

  /** Returns the value of an expression for a document. */
  public Value evaluate(Expression expression, StoredDocument document) {
    return evaluator.evaluate(expression, new DocumentRow(document));
  }

  /** Replaces the stored rows of a materialized view with the current ones. */
  public void refresh(PlanNode.View plan) {
    MaterializedViewRows viewRows = materializedRows(plan.view());
    transaction.viewStamps().ifPresent(stamps -> stamps.noteRefresh(plan.view(), transaction));
    long rows = 0;
    try (var made = new ViewOperator(this, plan)) {
      for (byte[] row = made.nextJson(); row != null; row = made.nextJson()) {
        viewRows.put(rows++, row);
      }
    }
    viewRows.deleteFrom(rows);
  }

  /**
   * Sets how a materialized view is planned whose stored rows are withdrawn. Returns this context.
   */
  public ExecutionContext planningViewsBy(Function<CollectionVersion, PlanNode.View> planner) {
    viewPlanner = planner;
    return this;
  }

  /**
   * Reads the rows of a materialized view. Before its first refresh and after a withdrawal, they
   * are computed as a refresh would, and the rows of a banned caller with its own rights.
   */
  Operator open(PlanNode.MaterializedView plan) {
    CollectionVersion view = plan.view();
    boolean isBanned =
        transaction
            .viewStamps()
            .map(stamps -> stamps.isBanned(view, principal.did()))
            .orElse(false);
    if (!isBanned
        && transaction
            .viewStamps()
            .map(stamps ->
                stamps.isValid(view) && (stamps.isFilled(view) || materializedRows(view).hasRows()))
            .orElse(true)) {
      return new MaterializedViewOperator(this, plan);
    }
    rights.requireRead(view.name());
    Function<CollectionVersion, PlanNode.View> planner = viewPlanner;
    if (planner == null) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED, "refresh the view first", "Name", view.name());
    }
    var reader =
        new ExecutionContext(
            transaction,
            isBanned ? new Principal(principal.did()) : Principal.ANONYMOUS,
            limits,
            false,
            budget);
    return new ViewOperator(reader.planningViewsBy(planner), planner.apply(view));
  }

  MaterializedViewRows materializedRows(CollectionVersion view) {
    rights.requireRead(view.name());
    return new MaterializedViewRows(transaction, view);
  }

  @Nullable Analysis analysis() {
    return analysis;
  }

  Transaction transaction() {
    return transaction;
  }

  Lenses lenses() {
    return transaction.lenses();
  }

  RowWriter writer() {
    return writer;
  }

  DocumentReader documents() {
    return documents;
  }

  CollectionRanges ranges(CollectionVersion collection) {
    return ranges.computeIfAbsent(
        collection.versionId(), _ -> documents.ranges(collection, budget::take));
  }

  ReadCosts costs() {
    return costs;
  }

  DiscardedRows discarded() {
    return discarded;
  }

  /** Notes for an analysis that the current operator reads a range. */
  void noteRange(ValueRange range) {
    if (analysis != null) {
      analysis.noteRange(range);
    }
  }

  MemoryBudget budget() {
    return budget;
  }

  RelatedDocuments related() {
    return related;
  }

  Iterator<CommitRow> scanCommits(PlanNode.CommitScan scan) {
    rights.noteReadOfAll();
    return commits.scan(scan);
  }

  CommitSource commits() {
    return commits;
  }

  SemiJoins semiJoins() {
    return semiJoins;
  }

  SelectedRelatedConditions selectedRelatedConditions() {
    return selectedRelatedConditions;
  }

  Evaluator evaluator() {
    return evaluator;
  }

  Conditions conditions() {
    return conditions;
  }

  Operators operators() {
    return operators;
  }

  /** Throws TOO_LARGE if the response exceeds its limit. */
  void checkAnswer(JsonWriter out) {
    limits.checkResponseSize(out.length());
  }

  @Nullable SignatureBlock signature(@Nullable Cid cid) {
    Bytes bytes = cid == null ? null : transaction.commits().raw(cid);
    return bytes == null ? null : SignatureBlock.decode(bytes.unsafeArray());
  }
}
