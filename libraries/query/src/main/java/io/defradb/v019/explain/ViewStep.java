package io.defradb.v019.explain;

import io.defradb.document.Value;
import io.defradb.request.Request.Explain;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the Go implementation's {@code viewNode}, the query plan operator that reads the rows of
 * a database view, only to produce GraphQL {@code @explain} output.
 */
final class ViewStep extends Step {
  private final @Nullable Step query;
  private final @Nullable LongSupplier count;
  private long left = -1;

  /**
   * Creates the step.
   *
   * @param query the steps of the view's query; null if the view is materialized
   * @param count returns the number of rows if these are not simply the query's; otherwise null
   */
  ViewStep(@Nullable Step query, @Nullable LongSupplier count) {
    super("viewNode", ExplainJsonBuilder.EMPTY);
    this.query = query;
    this.count = count;
  }

  @Override
  boolean advance() {
    if (count == null) {
      return query != null && query.next();
    }
    if (left < 0) {
      left = count.getAsLong();
      if (query != null) {
        query.run();
      }
    }
    return left-- > 0;
  }

  @Override
  Value explained(Explain type) {
    if (query != null) {
      Value explained = query.explained(type);
      return type == Explain.DEBUG ? ExplainJsonBuilder.of("viewNode", explained) : explained;
    }
    return type == Explain.DEBUG
        ? ExplainJsonBuilder.of(
            "viewNode", ExplainJsonBuilder.of("cachedViewFetcher", ExplainJsonBuilder.EMPTY))
        : ExplainJsonBuilder.EMPTY;
  }
}
