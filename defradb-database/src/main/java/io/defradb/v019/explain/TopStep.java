package io.defradb.v019.explain;

/**
 * The {@code selectTopNode} in the query plan that {@code @explain} shows: a wrapper around the
 * nodes of one selection, which reports no counts of its own.
 */
final class TopStep extends UnaryStep {
  TopStep(Step source) {
    super("selectTopNode", ExplainJsonBuilder.EMPTY, source);
  }

  @Override
  ExplainJsonBuilder counts(ExplainJsonBuilder calls) {
    return new ExplainJsonBuilder();
  }
}
