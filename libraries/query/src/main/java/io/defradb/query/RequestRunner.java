package io.defradb.query;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.CommitReader;
import io.defradb.db.DocIdList;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.multiformats.Cid;
import io.defradb.query.filter.ValueOrder;
import io.defradb.query.operator.Analysis;
import io.defradb.query.operator.ExecutionContext;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.Planner;
import io.defradb.query.plan.RootPlan;
import io.defradb.query.plan.Semantics;
import io.defradb.query.plan.ViewQueries;
import io.defradb.query.rule.PlanRules;
import io.defradb.request.Mutation;
import io.defradb.request.Page;
import io.defradb.request.Request;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Plans and executes parsed GraphQL requests in a transaction: queries, mutations, explain
 * requests, subscription events and view refreshes. It is the entry point of the query engine. Safe
 * for use by many threads; each run belongs to the thread of its transaction.
 */
public final class RequestRunner {
  private final Planner planner;
  private final PlanCache plans;
  private final QueryLimits limits;
  private final RequestExplainer explainer;

  /**
   * Creates a runner.
   *
   * @param semantics the meaning of requests, {@link Semantics#PLAIN} or that of a dialect
   */
  public RequestRunner(
      QueryLimits limits, ViewQueries views, Semantics semantics, RequestExplainer explainer) {
    this(limits, new Planner(PlanRules::rewrite, views, semantics), explainer);
  }

  RequestRunner(QueryLimits limits, Planner planner, RequestExplainer explainer) {
    this.limits = limits;
    this.explainer = explainer;
    this.planner = planner;
    this.plans = new PlanCache(planner);
  }

  /**
   * Runs the operation and writes the value of {@code data}, with keys in the order of their UTF-8
   * bytes. An explain request is only explained, except in the modes {@code execute} and {@code
   * analyze}, which also run it. Fields run in the order written, in one transaction, which stays
   * open: the caller commits or discards it. Plans are cached by request identity, so pass the same
   * {@code request} object again.
   *
   * @throws io.defradb.error.DefraException when any field fails; discard the output so far and,
   *     after a mutation, the transaction
   */
  public void run(Request request, Transaction transaction, Principal principal, JsonWriter out) {
    if (request.explain() == Request.Explain.ANALYZE) {
      analyze(request, transaction, principal, out);
      return;
    }
    if (request.explain() != null) {
      out.beginObject().name("explain");
      out.value(explainer.explain(request, transaction, principal));
      out.endObject();
      return;
    }
    print(plans.plan(request, transaction.catalog()), transaction, principal, out);
  }

  /** Runs the plan of a request's only field, and writes the value of {@code data}. */
  public void run(RootPlan plan, Transaction transaction, Principal principal, JsonWriter out) {
    print(List.of(plan), transaction, principal, out);
  }

  /**
   * Plans a query for one document as if it named another one. The query's own plan is cached.
   *
   * @param lookup a query whose only field selects one document, or its commits
   * @return {@code null} if the plan does more than to read these rows, such as to filter them
   */
  public @Nullable RootPlan plan(Request lookup, DocId docId, Catalog catalog) {
    return ((RootPlan.Rows) plans.plan(lookup, catalog).getFirst()).ofDocument(docId);
  }

  /**
   * Finds the documents that a mutation would change, in the order in which a query returns them.
   *
   * @param mutation a mutation of a collection that is not a view
   */
  public DocIdList docIds(Mutation mutation, Transaction transaction, Principal principal) {
    var request = new Request(Request.Operation.MUTATION, List.of(mutation), null);
    var change = (RootPlan.Change) planner.plan(request, transaction.catalog()).getFirst();
    return run(transaction, principal).docIds(change.matching());
  }

  /** Runs a request as usual, and writes what its operators did instead of its data. */
  private void analyze(
      Request request, Transaction transaction, Principal principal, JsonWriter out) {
    var analysis = new Analysis(transaction.catalog(), principal);
    long bytes = 0;
    for (RootPlan root : plans.plan(request, transaction.catalog())) {
      JsonWriter data = out.newPart();
      analysis.runField(root.name(), () -> write(root, transaction, principal, analysis, data));
      bytes += data.length();
      limits.checkResponseSize(bytes);
    }
    out.beginObject().name("explain");
    analysis.write(bytes, out);
    out.endObject();
  }

  private void print(
      List<RootPlan> roots, Transaction transaction, Principal principal, JsonWriter out) {
    if (roots.size() == 1) {
      out.beginObject().name(roots.getFirst().name());
      write(roots.getFirst(), transaction, principal, null, out);
      out.endObject();
      return;
    }
    // Fields run in the order written but are printed by name: write each to its own buffer.
    var answers = new TreeMap<String, JsonWriter>(ValueOrder::compareUtf8);
    long bytes = 0;
    for (RootPlan root : roots) {
      JsonWriter answer = out.newPart();
      write(root, transaction, principal, null, answer);
      bytes += answer.length();
      limits.checkResponseSize(bytes);
      answers.put(root.name(), answer);
    }
    out.beginObject();
    answers.forEach((name, json) -> out.name(name).raw(json));
    out.endObject();
  }

  /**
   * Writes the {@code data} of a subscription event for one commit. It is a list with the document
   * as of {@code cid}, or an empty list if the document does not match the filter . Only the
   * filter, the limit and the DocIDs of {@code select} apply.
   */
  public void runEvent(
      Select select,
      DocId docId,
      Cid cid,
      Transaction transaction,
      Principal principal,
      JsonWriter out) {
    List<String> docIds =
        select.docIds() != null && !select.docIds().contains(docId.text())
            ? List.of()
            : List.of(docId.text());
    boolean isLatest =
        docIds.isEmpty()
            || transaction
                .commits()
                .heads(docId)
                .map(CommitReader.DocumentHeads::composite)
                .filter(heads -> heads.equals(List.of(cid)))
                .isPresent();
    var ofDocument =
        new Select(
            select.responseName(),
            select.name(),
            select.collection(),
            docIds,
            isLatest ? null : cid.toString(),
            select.filter(),
            null,
            null,
            new Page(select.page().limit(), null),
            false,
            select.selections());
    var request = new Request(Request.Operation.SUBSCRIPTION, List.of(ofDocument), null);
    print(planner.plan(request, transaction.catalog()), transaction, principal, out);
  }

  /**
   * Writes the {@code data} of a subscription event for a deletion, like {@link #runEvent}. The
   * document has its last values.
   */
  public void runDeletion(
      Select select, DocId docId, Transaction transaction, Principal principal, JsonWriter out) {
    boolean isSelected = select.docIds() == null || select.docIds().contains(docId.text());
    var ofDocument =
        new Select(
            select.responseName(),
            select.name(),
            select.collection(),
            isSelected ? List.of(docId.text()) : List.of(),
            null,
            select.filter(),
            null,
            null,
            new Page(select.page().limit(), null),
            true,
            select.selections());
    var request = new Request(Request.Operation.SUBSCRIPTION, List.of(ofDocument), null);
    print(planner.plan(request, transaction.catalog()), transaction, principal, out);
  }

  /**
   * Recomputes the rows of a materialized view. They are computed for an anonymous caller and hold
   * only what everybody may read, because later reads do not check permissions row by row.
   *
   * @throws io.defradb.error.DefraException when its query fails; the transaction must then be
   *     discarded
   */
  public void refresh(CollectionVersion view, Transaction transaction) {
    run(transaction, Principal.ANONYMOUS).refresh(planner.plan(view, transaction.catalog()));
  }

  private void write(
      RootPlan root,
      Transaction transaction,
      Principal principal,
      @Nullable Analysis analysis,
      JsonWriter out) {
    switch (root) {
      case RootPlan.Rows rows ->
          run(transaction, principal, rows.isDeletedShown())
              .analyzedBy(analysis)
              .write(rows.select(), out);
      case RootPlan.TopAggregate top ->
          run(transaction, principal).analyzedBy(analysis).write(top.aggregate(), out);
      case RootPlan.FixedText fixed -> out.string(fixed.text());
      case RootPlan.Change change ->
          new MutationRunner(limits, transaction, principal, analysis).run(change, out);
    }
  }

  private ExecutionContext run(Transaction transaction, Principal principal) {
    return run(transaction, principal, false);
  }

  private ExecutionContext run(
      Transaction transaction, Principal principal, boolean isDeletedShown) {
    return new ExecutionContext(transaction, principal, limits, isDeletedShown)
        .planningViewsBy(view -> planner.plan(view, transaction.catalog()));
  }
}
