package io.defradb.v019.explain;

/**
 * Imitates the Go implementation's {@code selectTopNode}, the root of a selection's query plan,
 * only to produce GraphQL {@code @explain} output. It wraps the nodes of one selection and reports
 * no counts of its own.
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
