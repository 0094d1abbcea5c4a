package io.defradb.v019;

import io.defradb.query.RequestRunner;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.ViewQueries;
import io.defradb.v019.explain.Explainer;
import io.defradb.v019.query.ReferenceSemantics;

/**
 * Creates a query engine that runs and explains GraphQL requests as the Go implementation of
 * DefraDB (v0.19) does, so that existing clients get the same responses.
 */
public final class Dialect {
  private Dialect() {}

  /** Creates a runner of requests with the semantics and the explanations of this dialect. */
  public static RequestRunner newRequestRunner(QueryLimits limits, ViewQueries views) {
    return new RequestRunner(limits, views, new ReferenceSemantics(), new Explainer(limits, views));
  }
}
