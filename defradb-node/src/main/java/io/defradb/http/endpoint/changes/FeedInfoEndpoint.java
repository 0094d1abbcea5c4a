package io.defradb.http.endpoint.changes;

import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedInfo;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.Map;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/info}, which returns the ID of the node's change
 * feed and its oldest and newest sequence numbers.
 */
final class FeedInfoEndpoint implements Endpoint {
  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"feedId":{"type":"string"},"oldestSeq":{"type":"integer"},
      "newestSeq":{"type":"integer"},"oldestImageSeq":{"type":"integer"},
      "restoredFrom":{"type":"object","additionalProperties":{"type":"integer"}},
      "time":{"type":"string"}}}\
      """;

  private final Feed feed;

  FeedInfoEndpoint(Feed feed) {
    this.feed = feed;
  }

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/changes/info",
            "changes_info",
            "changes",
            "Describe the feed and its available entries")
        .answers(ANSWER_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    FeedInfo info = feed.info();
    var json = new JsonWriter().beginObject();
    json.name("feedId").string(info.feedId()).name("oldestSeq").number(info.oldestSeq());
    json.name("newestSeq").number(info.newestSeq());
    json.name("oldestImageSeq").number(info.oldestImageSeq());
    Map<String, Long> origins = feed.origins();
    if (!origins.isEmpty()) {
      json.name("restoredFrom").beginObject();
      origins.forEach((feedId, seq) -> json.name(feedId).number(seq));
      json.endObject();
    }
    return Response.json(json.name("time").string(info.time().toString()).endObject());
  }
}
