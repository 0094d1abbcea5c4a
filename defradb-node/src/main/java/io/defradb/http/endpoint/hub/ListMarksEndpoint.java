package io.defradb.http.endpoint.hub;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.FeedMarks;
import io.defradb.db.feed.MarkHistory;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/marks/{otherFeedId}}, which lists the caller's marks
 * that translate positions of another feed to this one.
 */
record ListMarksEndpoint(FeedMarks marks) implements Endpoint {
  private record Marks(String feedId, Map<String, List<MarkHistory.Mark>> marks) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.GET,
            "/changes/marks/{otherFeedId}",
            "changes_marks",
            "changes",
            "List the marks that translate positions of another feed")
        .pathParameter("otherFeedId", "the feed of another node")
        .answers(Marks.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    Map<String, List<MarkHistory.Mark>> byScope = new LinkedHashMap<>();
    marks
        .list(call.pathParameter("otherFeedId"), call.principal())
        .forEach((scope, history) -> byScope.put(scope, history.marks()));
    return Response.json(new Marks(marks.feedId(), byScope));
  }
}
