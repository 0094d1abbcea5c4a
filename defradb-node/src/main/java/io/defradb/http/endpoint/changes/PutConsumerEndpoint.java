package io.defradb.http.endpoint.changes;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.Deliveries.Delivered;
import io.defradb.db.feed.DeliveryReport;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedGoneException;
import io.defradb.db.feed.Publication;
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
import io.defradb.json.JsonType;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The HTTP endpoint {@code PUT /api/v0/changes/consumers/{name}}, which registers a change feed
 * consumer or updates its position, so that the node retains the before and after images of unread
 * changes.
 */
final class PutConsumerEndpoint implements Endpoint {
  private static final JsonShape DELIVERY =
      JsonShape.of("http.delivery")
          .text("connector")
          .integer("shardCount")
          .with("shards", new JsonType.ListOf(JsonType.Simple.INTEGER))
          .integer("readSeq")
          .text("readTime")
          .named(
              "collections",
              JsonShape.of("http.delivered")
                  .integer("afterSeq")
                  .integer("throughSeq")
                  .text("obstacle")
                  .object(
                      "publication",
                      JsonShape.of("http.publication")
                          .text("topic")
                          .text("obstacle")
                          .text("derivedFeeds")
                          .text("addressing")
                          .flag("evicted")
                          .with("erasedThrough", new JsonType.ListOf(JsonType.Simple.INTEGER))));
  private static final JsonShape SHAPE =
      JsonShape.of("http.consumerRequest")
          .text("feedId")
          .integer("seq")
          .integer("ttlSeconds")
          .object("delivery", DELIVERY);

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
        .jsonBody(SHAPE.requiring("feedId", "seq", "ttlSeconds"))
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    JsonMembers body = call.bodyJson(SHAPE);
    JsonMembers delivery = body.isSet("delivery") ? new JsonMembers(body.get("delivery")) : null;
    DeliveryReport report = delivery == null ? null : report(body.text("feedId"), delivery);
    try {
      var feedConsumer =
          feed.register(
              call.pathParameter("name"),
              body.text("feedId"),
              number(body, "seq"),
              Duration.ofSeconds(number(body, "ttlSeconds")),
              report,
              delivery == null ? new Feed.Start.After(0) : read(delivery));
      if (delivery != null && report != null) {
        feed.notePublications(publications(delivery, report, feedConsumer.seq()));
      }
      return Response.json(ListConsumersEndpoint.write(new JsonWriter(), feedConsumer, feed));
    } catch (FeedGoneException gone) {
      return GoneResponse.of(gone);
    }
  }

  private static DeliveryReport report(String feedId, JsonMembers delivery) {
    Set<Integer> shards = new HashSet<>();
    delivery.get("shards").forEach(shard -> shards.add(smallNumber(shard)));
    return new DeliveryReport(
        delivery.text("connector"),
        feedId,
        smallNumber(delivery.get("shardCount")),
        shards,
        delivery.map(
            "collections",
            range ->
                new Delivered(
                    number(range, "afterSeq"),
                    number(range, "throughSeq"),
                    range.text("obstacle"))));
  }

  /** Parses the publications. A new one waits only for the erasures after {@code seq}. */
  private static List<Publication> publications(
      JsonMembers delivery, DeliveryReport report, long seq) {
    List<Publication> publications = new ArrayList<>();
    delivery
        .map("collections", range -> new JsonMembers(range.get("publication")))
        .forEach((collection, given) -> {
          if (!given.isSet("topic")) {
            return;
          }
          List<Long> positions = new ArrayList<>();
          given.get("erasedThrough").forEach(position -> positions.add(position.asLong()));
          if (positions.size() != report.shardCount()
              || Collections.min(positions) < Publication.UNPUBLISHED) {
            throw new DefraException(
                ErrorCode.INVALID_ARGUMENT,
                "erasedThrough must have a position, or -1, for each shard");
          }
          publications.add(
              new Publication(
                  collection,
                  report.connector(),
                  given.text("topic"),
                  given.text("obstacle"),
                  given.text("derivedFeeds"),
                  positions,
                  seq,
                  false,
                  given.text("addressing"),
                  given.get("evicted").asBoolean()));
        });
    return publications;
  }

  /** Returns -1, which a report rejects, for anything but an integer of 32 bits. */
  private static int smallNumber(JsonNode value) {
    return value.canConvertToInt() ? value.intValue() : -1;
  }

  private static Feed.Start.After read(JsonMembers delivery) {
    String time = delivery.text("readTime");
    try {
      return new Feed.Start.After(
          delivery.longInteger("readSeq"), time.isEmpty() ? null : Instant.parse(time));
    } catch (DateTimeParseException e) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "readTime must be a time in RFC 3339", e);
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
