package io.defradb.http.endpoint.changes;

import io.defradb.acp.NodeAccess.Permission;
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
      "seq":{"type":"integer"},"expires":{"type":"string"}}}}\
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
      write(json, feedConsumer);
    }
    return Response.json(json.endArray());
  }

  static JsonWriter write(JsonWriter json, FeedConsumer feedConsumer) {
    json.beginObject().name("name").string(feedConsumer.name());
    json.name("seq").number(feedConsumer.seq());
    return json.name("expires").string(feedConsumer.expires().toString()).endObject();
  }
}
