package io.defradb.http.endpoint.changes;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.DeliveryReport;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedConsumer;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/consumers}, which lists the registered change feed
 * consumers, for which the node retains before and after images of documents.
 */
final class ListConsumersEndpoint implements Endpoint {
  private static final String ANSWER_SCHEMA =
      """
      {"type":"array","items":{"type":"object","properties":{"name":{"type":"string"},
      "seq":{"type":"integer"},"expires":{"type":"string"},
      "connector":{"type":"string"},"awaited":{"type":"boolean"}}}}\
      """;

  private final Feed feed;

  ListConsumersEndpoint(Feed feed) {
    this.feed = feed;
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
        .answers(ANSWER_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var json = new JsonWriter().beginArray();
    for (FeedConsumer feedConsumer : feed.consumers()) {
      write(json, feedConsumer, feed);
    }
    return Response.json(json.endArray());
  }

  static JsonWriter write(JsonWriter json, FeedConsumer feedConsumer, Feed feed) {
    json.beginObject().name("name").string(feedConsumer.name());
    json.name("seq").number(feedConsumer.seq());
    DeliveryReport report = feedConsumer.report();
    if (report != null) {
      json.name("connector").string(report.connector());
      json.name("awaited").bool(feed.isAwaited(report.connector()));
    }
    return json.name("expires").string(feedConsumer.expires().toString()).endObject();
  }
}
