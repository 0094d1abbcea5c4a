package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.request.Request.Explain;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the Go implementation's {@code selectNode}, the query plan operator that filters rows
 * after the joins, only to produce GraphQL {@code @explain} output.
 */
final class SelectStep extends UnaryStep {
  private final @Nullable List<String> docIds;
  private final boolean isGrouped;
  private long matches;

  /**
   * Creates the step.
   *
   * @param filter the filter to show
   * @param docIds the selected DocIDs; null for all
   * @param isGrouped whether the rows are grouped, which a debug explanation shows
   */
  SelectStep(
      Step source,
      Value filter,
      Predicate<StoredDocument> test,
      @Nullable List<String> docIds,
      boolean isGrouped) {
    super(
        "selectNode",
        new ExplainJsonBuilder()
            .with("docID", ExplainJsonBuilder.texts(docIds))
            .with("filter", filter)
            .done(),
        source,
        test);
    this.docIds = docIds;
    this.isGrouped = isGrouped;
  }

  @Override
  boolean advance() {
    while (source().next()) {
      if (isPassing()) {
        matches++;
        StoredDocument document = document();
        if (docIds == null || document == null || docIds.contains(document.docId().text())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Counts that {@code rows} rows were read and passed once more. */
  void matchAgain(long rows) {
    matches += rows;
  }

  @Override
  ExplainJsonBuilder counts(ExplainJsonBuilder calls) {
    return calls.with("filterMatches", matches);
  }

  @Override
  Value below(Explain type) {
    boolean isPiped = isGrouped && type == Explain.DEBUG && !(source() instanceof ParallelStep);
    return isPiped ? ExplainJsonBuilder.of("pipeNode", super.below(type)) : super.below(type);
  }
}
