package io.defradb.http.endpoint.hub;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.FeedMarks;
import io.defradb.db.feed.MarkHistory;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code POST /api/v0/changes/marks/{otherFeedId}}, which records up to where
 * another feed has the commits of this one.
 */
record AddMarksEndpoint(FeedMarks marks) implements Endpoint {
  private static final int MARKS_MAX = 1000;

  private record MarksRequest(String feedId, Map<String, Mark> marks) {}

  private record Mark(@Nullable Long seq, @Nullable Long otherSeq) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.POST,
            "/changes/marks/{otherFeedId}",
            "changes_marks_add",
            "changes",
            "Record up to where another feed has the commits of this one")
        .pathParameter("otherFeedId", "the feed of another node")
        .jsonBody(MarksRequest.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    MarksRequest body = call.bodyJson(MarksRequest.class);
    Map<String, MarkHistory.Mark> added = new TreeMap<>();
    body.marks().forEach((scope, mark) -> added.put(scope, mark(mark)));
    if (added.size() > MARKS_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "too many marks", "Max", MARKS_MAX);
    }
    marks.add(body.feedId(), call.pathParameter("otherFeedId"), added, call.principal());
    return Response.empty();
  }

  private static MarkHistory.Mark mark(Mark mark) {
    if (mark.seq() == null || mark.otherSeq() == null) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "a mark needs seq and otherSeq");
    }
    return new MarkHistory.Mark(mark.seq(), mark.otherSeq());
  }
}
