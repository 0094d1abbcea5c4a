package io.defradb.http.endpoint.changes;

import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedGoneException;
import io.defradb.db.feed.FeedQuery;
import io.defradb.db.feed.FeedReader;
import io.defradb.db.feed.Shard;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocIds;
import io.defradb.graphql.GraphqlParser;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.StreamSource;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code GET /api/v0/changes}, which reads the node's change feed from a given
 * sequence number, as a page, a long poll or a continuous stream.
 */
record ReadChangesEndpoint(Feed feed, GraphqlParser graphqlParser, InstantSource clock)
    implements Endpoint {
  static final String LINES = "application/x-ndjson";

  private static final int LIMIT = 1000;
  private static final int LIMIT_MAX = 10_000;
  private static final int NAMES_MAX = 1000;
  private static final long HEARTBEAT_MILLIS = 5000;
  private static final long TIMEOUT_MILLIS = 30_000;

  private enum Mode {
    NORMAL,
    LONGPOLL,
    CONTINUOUS,
    EVENTSOURCE
  }

  private enum Fold {
    NONE,
    DOCUMENT
  }

  /** The feed and the position at which the caller wants to begin. */
  private record Place(@Nullable String feedId, Feed.Start start) {}

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET, "/changes", "changes", "changes", "Read this node's commits in log order")
        .query("feedId", "the feed that since belongs to; status 410 if the node has another one")
        .query("since", "entries after this number; 0 = all available ones; now = only new ones")
        .query("sinceTime", "the lastTime returned with that number; status 410 if it differs")
        .queryInteger("limit", "approximate number of entries, 1 to 10000")
        .query("feed", "normal, longpoll, continuous or eventsource")
        .queryInteger("heartbeat", "milliseconds without entries before a heartbeat")
        .queryInteger("timeout", "milliseconds that longpoll waits")
        .query("collections", "names, separated by commas")
        .query(FilterParameter.NAME, FilterParameter.MEANING)
        .query("docIDs", "separated by commas, at most 1000")
        .query("shard", "i/n: documents with crc32(docID) mod n = i")
        .query("kinds", "any of document, collection, schema, access")
        .query("origin", "any of local, remote, ingest")
        .query("fold", "document = one entry for each document and transaction; only for pages")
        .query(
            "detail",
            "full, or brief = without collectionID, fields, height, heads, origin, signer and user")
        .query(
            "include",
            "any of before, after, delta, block, fields, signature, conflicts, transitions")
        .answers(FeedBodies.Page.class)
        .codedErrors();
  }

  @Override
  public boolean alwaysStreams() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    var parameters = new Parameters(call);
    Mode mode = Parameters.constant("feed", parameters.text("feed", "normal"), Mode.class);
    Place place = place(parameters, mode);
    long limit = parameters.number("limit", LIMIT, 1, LIMIT_MAX);
    long heartbeatMillis = parameters.number("heartbeat", HEARTBEAT_MILLIS, 100, 60_000);
    long timeoutMillis =
        withinToken(parameters.number("timeout", TIMEOUT_MILLIS, 0, 600_000), call);
    try {
      FeedQuery query = query(parameters, fold(parameters, mode) == Fold.DOCUMENT);
      FeedReader reader = feed.open(place.feedId, place.start, query, call.principal());
      // A reader that resumes may wait for a type, such as a connector on a new hub.
      if (place.feedId == null && !query.collections().isEmpty()) {
        call.transactSeparately(
            true,
            transaction -> {
              Parameters.requireKnown(query.collections(), transaction.catalog());
              return true;
            });
      }
      StreamSource stream =
          call.documentStream(() ->
              switch (mode) {
                case NORMAL -> new PageStream(feed, reader, limit, 0, clock);
                case LONGPOLL -> new PageStream(feed, reader, limit, timeoutMillis, clock);
                case CONTINUOUS ->
                    new LiveStream(feed, reader, Framing.LINES, heartbeatMillis, clock);
                case EVENTSOURCE ->
                    new LiveStream(feed, reader, Framing.EVENTS, heartbeatMillis, clock);
              });
      return switch (mode) {
        case NORMAL, LONGPOLL -> Response.stream(Operation.JSON, stream);
        case CONTINUOUS -> Response.stream(LINES, stream);
        case EVENTSOURCE -> Response.events(stream, false);
      };
    } catch (FeedGoneException gone) {
      return GoneResponse.of(gone);
    }
  }

  /** Shortens a long poll, so that its page is complete before the caller's token expires. */
  private static long withinToken(long timeoutMillis, HttpCall call) {
    Duration validFor = call.tokenValidFor();
    return validFor == null ? timeoutMillis : Math.min(timeoutMillis, validFor.toMillis() / 4 * 3);
  }

  /**
   * Returns where to begin. A reconnecting event source sends its position in a header, which takes
   * precedence.
   */
  private static Place place(Parameters parameters, Mode mode) {
    String last = parameters.call().header("Last-Event-ID");
    if (mode == Mode.EVENTSOURCE && last != null && !last.isEmpty()) {
      String[] id = last.split(":", 3);
      if (id.length < 2) {
        throw Parameters.invalid("Last-Event-ID", last, "the id of an event");
      }
      return new Place(id[0], start(id[1], time(id.length == 3 ? id[2] : null)));
    }
    return new Place(
        parameters.text("feedId"),
        start(parameters.text("since", "0"), time(parameters.text("sinceTime"))));
  }

  private static @Nullable Instant time(@Nullable String text) {
    try {
      return text == null ? null : Instant.parse(text);
    } catch (DateTimeParseException e) {
      throw Parameters.invalid("sinceTime", String.valueOf(text), "the lastTime of a page");
    }
  }

  private static Feed.Start start(String since, @Nullable Instant time) {
    if (since.equals("now")) {
      return new Feed.Start.Now();
    }
    try {
      long seq = Long.parseLong(since);
      if (seq >= 0) {
        return new Feed.Start.After(seq, time);
      }
    } catch (NumberFormatException e) {
      throw Parameters.invalid("since", since, "a number or now");
    }
    throw Parameters.invalid("since", since, "a number or now");
  }

  /**
   * Parses {@code fold}. Streams do not support it: they are resumed within a transaction, which
   * would split folded entries.
   */
  private static Fold fold(Parameters parameters, Mode mode) {
    String text = parameters.text("fold", "none");
    Fold fold = Parameters.constant("fold", text, Fold.class);
    if (fold != Fold.NONE && mode != Mode.NORMAL && mode != Mode.LONGPOLL) {
      throw Parameters.invalid("fold", text, "none where feed is a stream");
    }
    return fold;
  }

  private FeedQuery query(Parameters parameters, boolean isFolded) {
    return new FeedQuery(
        Set.copyOf(parameters.list("collections", NAMES_MAX)),
        parameters.list("docIDs", NAMES_MAX).stream()
            .map(text -> DocIds.parse(text).text())
            .collect(Collectors.toSet()),
        Shard.parse(parameters.text("shard", "0/1")),
        parameters.constants("kinds", LogEntry.Kind.class, Set.of(LogEntry.Kind.DOCUMENT)),
        parameters.constants("origin", FeedQuery.OriginKind.class, Set.of()),
        parameters.constants("include", FeedQuery.Part.class, Set.of()),
        isFolded,
        Parameters.constant("detail", parameters.text("detail", "full"), FeedQuery.Detail.class),
        FilterParameter.of(parameters, graphqlParser));
  }
}
