package io.defradb.http.endpoint.p2p;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.FilterText;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import io.defradb.replication.Replication;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Defines the HTTP endpoint {@code POST /api/v0/p2p/documents/sync}, which makes the node fetch the
 * given documents from any peer that has them. Errors after parsing get status 500.
 */
final class SyncRoute {

  private static final JsonShape SHAPE =
      JsonShape.of(
              "struct { CollectionName string \"json:\\\"collectionName\\\"\";"
                  + " DocIDs []string \"json:\\\"docIDs\\\"\";"
                  + " Timeout string \"json:\\\"timeout\\\"\" }")
          .text("collectionName")
          .texts("docIDs")
          .text("timeout")
          .with("filter", JsonType.Simple.RAW)
          .selecting("filter");

  private static final Duration FILTER_TIMEOUT = Duration.ofMinutes(10);

  private SyncRoute() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.POST,
                    "/p2p/documents/sync",
                    "peer_sync_documents",
                    "Fetch documents from peers")
                .jsonBody(SHAPE),
            SyncRoute::sync));
  }

  private static Response sync(Replication replication, HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    String text = body.text("timeout");
    Duration timeout = text.isEmpty() ? null : DurationText.parse(text);
    if (body.isSet("filter")) {
      return syncMatching(replication, body, timeout == null ? FILTER_TIMEOUT : timeout);
    }
    if (body.texts("docIDs").isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "give DocIDs or a filter");
    }
    CompletionStage<Void> fetched;
    try {
      fetched = replication.sync(body.text("collectionName"), body.texts("docIDs"), timeout);
    } catch (DefraException failure) {
      return Response.error(500, failure.getMessage());
    }
    return new Response.Async(
        fetched.handle((done, failure) ->
            failure == null ? Response.empty() : Response.error(500, text(failure))));
  }

  private static Response syncMatching(
      Replication replication, JsonMembers body, Duration timeout) {
    if (!body.texts("docIDs").isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "give DocIDs or a filter, not both");
    }
    return new Response.Async(
        replication
            .syncMatching(body.text("collectionName"), FilterText.toJson(body.get("filter")))
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .thenApply(count ->
                Response.json(
                    new JsonWriter().beginObject().name("count").number(count).endObject()))
            .exceptionally(failure -> Response.error(500, text(failure))));
  }

  private static String text(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof DefraException known) {
      return known.getMessage();
    }
    if (cause instanceof TimeoutException) {
      return "timeout while syncing documents; repeat the request to fetch the remaining documents";
    }
    throw new CompletionException(cause);
  }
}
