package io.defradb.graphql.execution;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A GraphQL request as the client sent it.
 *
 * @param operationName the operation to run; empty if there is only one
 * @param variables values as a JSON parser returns them
 */
public record GraphqlRequest(
    String query, String operationName, Map<String, ? extends @Nullable Object> variables) {
  /** Returns whether the request may change something; a text without {@code mutation} cannot. */
  public boolean canWrite() {
    return query.contains("mutation");
  }
}
