package io.defradb.v019.explain;

import io.defradb.document.Value;
import io.defradb.request.Aggregate;
import io.defradb.request.Request.Explain;
import java.util.ArrayList;
import java.util.List;

/**
 * Imitates the Go implementation's {@code topLevelNode}, the query plan operator for an aggregate
 * over collections, such as {@code _count}, only to produce GraphQL {@code @explain} output. The
 * steps of the collections run one after the other.
 */
final class TopLevelStep extends Step {
  private final List<Step> steps;

  /**
   * Creates the step.
   *
   * @param targets the steps that read the collections
   */
  TopLevelStep(Aggregate aggregate, List<Step> targets) {
    super("topLevelNode", ExplainJsonBuilder.EMPTY);
    this.steps = new ArrayList<>(targets);
    if (aggregate.function().equals(Aggregates.AVERAGE)) {
      steps.add(new Result("_sum", aggregate));
      steps.add(new Result(Aggregates.COUNT, aggregate));
    }
    steps.add(new Result(aggregate.function(), aggregate));
  }

  /** A computed number. */
  private static final class Result extends Step {
    Result(String function, Aggregate aggregate) {
      super(Aggregates.nodeName(function), Aggregates.sources(function, aggregate));
    }

    @Override
    boolean advance() {
      return false;
    }
  }

  @Override
  boolean advance() {
    steps.forEach(Step::run);
    return false;
  }

  @Override
  Value explained(Explain type) {
    return ExplainJsonBuilder.of(
        "topLevelNode", ExplainJsonBuilder.list(steps, it -> it.explained(type)));
  }
}
