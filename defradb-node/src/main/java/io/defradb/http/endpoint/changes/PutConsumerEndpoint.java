package io.defradb.http.endpoint.changes;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.Deliveries.Delivered;
import io.defradb.db.feed.DeliveryReport;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedGoneException;
import io.defradb.db.feed.Publication;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.Required;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code PUT /api/v0/changes/consumers/{name}}, which registers a change feed
 * consumer or updates its position, so that the node retains the before and after images of unread
 * changes.
 */
record PutConsumerEndpoint(Feed feed) implements Endpoint {

  private record ConsumerRequest(
      @Required String feedId,
      @Required @Nullable Long seq,
      @Required @Nullable Long ttlSeconds,
      @Nullable Delivery delivery) {}

  private record Delivery(
      String connector,
      @Nullable Long shardCount,
      List<Long> shards,
      long readSeq,
      String readTime,
      SortedMap<String, Range> collections) {}

  private record Range(
      @Nullable Long afterSeq,
      @Nullable Long throughSeq,
      String obstacle,
      @Nullable Published publication) {}

  private record Published(
      @Nullable String topic,
      String obstacle,
      String derivedFeeds,
      String addressing,
      boolean evicted,
      List<Long> erasedThrough) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.PUT,
            "/changes/consumers/{name}",
            "changes_consumer_put",
            "changes",
            "Retain document images from an entry on, for a limited time")
        .pathParameter("name", "the consumer's name")
        .jsonBody(ConsumerRequest.class)
        .answers(ListConsumersEndpoint.Consumer.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    ConsumerRequest body = call.bodyJson(ConsumerRequest.class);
    Delivery delivery = body.delivery();
    DeliveryReport report = delivery == null ? null : report(body.feedId(), delivery);
    try {
      var feedConsumer =
          feed.register(
              call.pathParameter("name"),
              body.feedId(),
              required(body.seq(), "seq"),
              Duration.ofSeconds(required(body.ttlSeconds(), "ttlSeconds")),
              report,
              delivery == null ? new Feed.Start.After(0) : read(delivery));
      if (delivery != null && report != null) {
        feed.notePublications(publications(delivery, report, feedConsumer.seq()));
      }
      return Response.json(ListConsumersEndpoint.Consumer.of(feedConsumer, feed));
    } catch (FeedGoneException gone) {
      return GoneResponse.of(gone);
    }
  }

  private static DeliveryReport report(String feedId, Delivery delivery) {
    Map<String, Delivered> ranges = new TreeMap<>();
    delivery
        .collections()
        .forEach((name, it) ->
            ranges.put(
                name,
                new Delivered(
                    required(it.afterSeq(), "afterSeq"),
                    required(it.throughSeq(), "throughSeq"),
                    it.obstacle())));
    Set<Integer> shards =
        delivery.shards().stream()
            .map(PutConsumerEndpoint::smallNumber)
            .collect(Collectors.toSet());
    return new DeliveryReport(
        delivery.connector(), feedId, smallNumber(delivery.shardCount()), shards, ranges);
  }

  /** Parses the publications. A new one waits only for the erasures after {@code seq}. */
  private static List<Publication> publications(
      Delivery delivery, DeliveryReport report, long seq) {
    List<Publication> publications = new ArrayList<>();
    delivery
        .collections()
        .forEach((collection, range) -> {
          Published given = range.publication();
          if (given == null || given.topic() == null) {
            return;
          }
          List<Long> positions = given.erasedThrough();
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
                  given.topic(),
                  given.obstacle(),
                  given.derivedFeeds(),
                  positions,
                  seq,
                  false,
                  given.addressing(),
                  given.evicted()));
        });
    return publications;
  }

  /** Returns -1, which a report rejects, for anything but an integer of 32 bits. */
  private static int smallNumber(@Nullable Long value) {
    return value != null && value == value.intValue() ? value.intValue() : -1;
  }

  private static Feed.Start.After read(Delivery delivery) {
    String time = delivery.readTime();
    try {
      return new Feed.Start.After(delivery.readSeq(), time.isEmpty() ? null : Instant.parse(time));
    } catch (DateTimeParseException e) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "readTime must be a time in RFC 3339", e);
    }
  }

  private static long required(@Nullable Long value, String name) {
    if (value == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "field must be an integer", "Name", name);
    }
    return value;
  }
}
