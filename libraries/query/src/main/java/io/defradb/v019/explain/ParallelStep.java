package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.request.Request.Explain;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the Go implementation's {@code parallelNode}, the query plan operator that combines
 * several joins or other inputs into one row, only to produce GraphQL {@code @explain} output.
 */
final class ParallelStep extends Step {
  private final List<Step> rows;
  private final List<CommitStep> versions;

  /**
   * Creates the step.
   *
   * @param rows the steps that produce the row
   * @param versions the steps that read the commits of each row's document
   */
  ParallelStep(List<Step> rows, List<CommitStep> versions) {
    super("parallelNode", ExplainJsonBuilder.EMPTY);
    this.rows = rows;
    this.versions = versions;
  }

  @Override
  void begin() {
    rows.forEach(Step::begin);
  }

  @Override
  boolean advance() {
    boolean isAny = false;
    for (Step step : rows) {
      isAny |= step.next();
    }
    StoredDocument document = isAny ? document() : null;
    if (document != null) {
      versions.forEach(it -> it.readAll(document));
    }
    return isAny;
  }

  @Override
  @Nullable StoredDocument document() {
    return rows.getFirst().document();
  }

  @Override
  Value explained(Explain type) {
    List<Step> all = new ArrayList<>(rows);
    all.addAll(versions);
    return ExplainJsonBuilder.of(
        "parallelNode", ExplainJsonBuilder.list(all, it -> it.explained(type)));
  }
}
