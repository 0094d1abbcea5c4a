package io.defradb.v019.explain;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.query.RequestExplainer;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.Planner;
import io.defradb.query.plan.ViewQueries;
import io.defradb.query.rule.PlanRules;
import io.defradb.request.Mutation;
import io.defradb.request.Request;
import io.defradb.request.Request.Explain;
import io.defradb.request.RootField;
import io.defradb.request.Select;
import io.defradb.v019.query.ReferenceSemantics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Produces the response to a GraphQL {@code @explain} request, with the query plan and execution
 * counts that the Go implementation of DefraDB (v0.19) would report. The mode {@code simple}
 * returns the plan with attributes, {@code debug} the bare plan, and {@code execute} runs the plan
 * step by step and returns it with counts. Requests that are not explained run with optimized
 * plans, which read less.
 */
public final class Explainer implements RequestExplainer {
  private final QueryLimits limits;
  private final ViewQueries views;
  private final Planner planner;

  public Explainer(QueryLimits limits, ViewQueries views) {
    this.limits = limits;
    this.views = views;
    this.planner = new Planner(PlanRules::rewrite, views, new ReferenceSemantics());
  }

  @Override
  public Value explain(Request request, Transaction transaction, Principal principal) {
    planner.plan(request, transaction.catalog()); // validates the request
    List<Optional<Step>> steps = new ArrayList<>();
    List<ExplainContext> contexts = new ArrayList<>();
    for (RootField field : request.fields()) {
      boolean isDeletedShown = field instanceof Select select && select.isDeletedShown();
      var context = new ExplainContext(transaction, principal, limits, planner, isDeletedShown);
      contexts.add(context);
      steps.add(new StepBuilder(context, transaction.catalog(), views).build(field));
    }
    Explain type = request.explain() == null ? Explain.SIMPLE : request.explain();
    if (type != Explain.EXECUTE) {
      return ExplainJsonBuilder.of("operationNode", explained(steps, type));
    }
    for (int i = 0; i < steps.size(); i++) {
      try (ExplainContext context = contexts.get(i)) {
        steps.get(i).ifPresent(Step::run);
      } catch (DefraException failure) {
        if (request.fields().get(i) instanceof Mutation
            || failure.code() == ErrorCode.UNSUPPORTED
            || failure.code().isStoreFailure()
            || failure.code() == ErrorCode.BUSY) {
          throw failure;
        }
        return failed(failure);
      }
    }
    return new ExplainJsonBuilder()
        .with("executionSuccess", Value.Bool.TRUE)
        .with("planExecutions", 2) // one row, then the end
        .with("sizeOfResult", 1)
        .with("operationNode", explained(steps, type))
        .done();
  }

  private static Value explained(List<Optional<Step>> steps, Explain type) {
    return ExplainJsonBuilder.list(
        steps, it -> it.map(step -> step.explained(type)).orElse(ExplainJsonBuilder.EMPTY));
  }

  /** Explains a request that failed while it ran by its error. */
  private static Value failed(DefraException failure) {
    List<String> errors =
        List.of("failure at plan execution count: 1", String.valueOf(failure.getMessage()));
    return new ExplainJsonBuilder()
        .with("executionErrors", ExplainJsonBuilder.texts(errors))
        .with("executionSuccess", Value.Bool.FALSE)
        .with("planExecutions", 1)
        .done();
  }
}
