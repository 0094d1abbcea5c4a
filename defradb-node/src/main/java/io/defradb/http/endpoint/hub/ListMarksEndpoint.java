package io.defradb.http.endpoint.hub;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.FeedMarks;
import io.defradb.db.feed.MarkHistory;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/marks/{otherFeedId}}, which lists the caller's marks
 * that translate positions of another feed to this one.
 */
record ListMarksEndpoint(FeedMarks marks) implements Endpoint {
  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"feedId":{"type":"string"},"marks":{"type":"object",
      "additionalProperties":{"type":"array","items":{"type":"object","properties":{
      "seq":{"type":"integer"},"otherSeq":{"type":"integer"}}}}}}}\
      """;

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.GET,
            "/changes/marks/{otherFeedId}",
            "changes_marks",
            "changes",
            "List the marks that translate positions of another feed")
        .pathParameter("otherFeedId", "the feed of another node", "{\"type\":\"string\"}")
        .answers(ANSWER_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var json = new JsonWriter().beginObject().name("feedId").string(marks.feedId());
    json.name("marks").beginObject();
    marks
        .list(call.pathParameter("otherFeedId"), call.principal())
        .forEach((scope, history) -> {
          json.name(scope).beginArray();
          for (MarkHistory.Mark mark : history.marks()) {
            json.beginObject().name("seq").number(mark.seq());
            json.name("otherSeq").number(mark.otherSeq()).endObject();
          }
          json.endArray();
        });
    return Response.json(json.endObject().endObject());
  }
}
