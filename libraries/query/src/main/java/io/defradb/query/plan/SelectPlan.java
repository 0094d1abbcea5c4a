package io.defradb.query.plan;

import java.util.List;

/**
 * The query plan of one GraphQL selection: the plan tree that produces the rows, and the output
 * columns written for each row.
 *
 * @param outputs distinct names, sorted by their UTF-8 bytes
 */
public record SelectPlan(PlanNode rows, List<Output> outputs) {
  public SelectPlan {
    outputs = List.copyOf(outputs);
  }
}
