package io.defradb.http.endpoint.changes;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.Feed;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code DELETE /api/v0/changes/consumers/{name}}, which unregisters a change
 * feed consumer, so that the node stops retaining before and after images of documents for it.
 */
record DeleteConsumerEndpoint(Feed feed) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.DELETE,
            "/changes/consumers/{name}",
            "changes_consumer_delete",
            "changes",
            "Release the entries that a consumer retains")
        .pathParameter("name", "the consumer's name")
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    feed.unregister(call.pathParameter("name"));
    return Response.empty();
  }
}
