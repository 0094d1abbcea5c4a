package io.defradb.http.endpoint.graphql;

import io.defradb.graphql.execution.GraphqlRequest;
import org.jspecify.annotations.Nullable;

/**
 * A GraphQL request with the client's choices about its response.
 *
 * @param after where a resumable subscription begins: {@code now} or a cursor; {@code null} = the
 *     client wants no cursors
 */
record GraphqlCall(GraphqlRequest request, ResponseFormat format, @Nullable String after) {
  /** Returns the format of the events, if the request is a subscription. */
  EventFormat eventFormat() {
    if (format == ResponseFormat.LINES) {
      return EventFormat.LINES;
    }
    return format == ResponseFormat.EVENTS || after != null ? EventFormat.NAMED : EventFormat.PLAIN;
  }
}
