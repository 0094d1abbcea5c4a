package io.defradb.request;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed and validated GraphQL operation, ready for the query planner, with variables
 * substituted, fragments expanded and aliases resolved.
 *
 * @param fields top-level fields in the order written; none if all are skipped
 * @param explain the explain mode; null for a normal request
 */
public record Request(Operation operation, List<RootField> fields, @Nullable Explain explain) {
  public enum Operation {
    QUERY,
    MUTATION,
    SUBSCRIPTION
  }

  public enum Explain {
    SIMPLE,
    EXECUTE,
    DEBUG,

    /** Runs the request with its usual plan, and reports the operators. */
    ANALYZE
  }

  public Request {
    fields = List.copyOf(fields);
  }
}
