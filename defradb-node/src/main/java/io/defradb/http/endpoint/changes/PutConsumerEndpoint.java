package io.defradb.http.endpoint.changes;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedGoneException;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import java.time.Duration;

/**
 * The HTTP endpoint {@code PUT /api/v0/changes/consumers/{name}}, which registers a change feed
 * consumer or updates its position, so that the node retains the before and after images of unread
 * changes.
 */
final class PutConsumerEndpoint implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.consumerRequest").text("feedId").integer("seq").integer("ttlSeconds");

  private static final String BODY_SCHEMA =
      """
      {"type":"object","required":["feedId","seq","ttlSeconds"],"properties":{
      "feedId":{"type":"string"},"seq":{"type":"integer"},"ttlSeconds":{"type":"integer"}}}\
      """;

  private final Feed feed;

  PutConsumerEndpoint(Feed feed) {
    this.feed = feed;
  }

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.PUT,
            "/changes/consumers/{name}",
            "changes_consumer_put",
            "changes",
            "Retain document images from an entry on, for a limited time")
        .pathParameter("name", "the consumer's name", "{\"type\":\"string\"}")
        .jsonBody(BODY_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    try {
      var feedConsumer =
          feed.register(
              call.pathParameter("name"),
              body.text("feedId"),
              number(body, "seq"),
              Duration.ofSeconds(number(body, "ttlSeconds")));
      return Response.json(ListConsumersEndpoint.write(new JsonWriter(), feedConsumer));
    } catch (FeedGoneException gone) {
      return GoneResponse.of(gone);
    }
  }

  private static long number(JsonMembers body, String name) {
    if (!body.isSet(name)) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "field must be an integer", "Name", name);
    }
    return body.longInteger(name);
  }
}
