package io.defradb.http.endpoint.changes;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedConsumer;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/consumers}, which lists the registered change feed
 * consumers, for which the node retains before and after images of documents.
 */
record ListConsumersEndpoint(Feed feed) implements Endpoint {

  record Consumer(
      String name,
      long seq,
      @Nullable String connector,
      @Nullable Boolean awaited,
      Instant expires) {
    static Consumer of(FeedConsumer it, Feed feed) {
      String connector = it.report() == null ? null : it.report().connector();
      return new Consumer(
          it.name(),
          it.seq(),
          connector,
          connector == null ? null : feed.isAwaited(connector),
          it.expires());
    }
  }

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.GET,
            "/changes/consumers",
            "changes_consumers",
            "changes",
            "List the consumers that retain document images")
        .answersListOf(Consumer.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    return Response.json(feed.consumers().stream().map(it -> Consumer.of(it, feed)).toList());
  }
}
