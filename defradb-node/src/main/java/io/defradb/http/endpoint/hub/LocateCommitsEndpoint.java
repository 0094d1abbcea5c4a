package io.defradb.http.endpoint.hub;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.FeedMarks;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Objects;

/**
 * The HTTP endpoint {@code POST /api/v0/changes/locate}, which returns the sequence numbers that
 * commits of documents have in this node's feed.
 */
record LocateCommitsEndpoint(FeedMarks marks) implements Endpoint {
  private static final int COMMITS_MAX = 10_000;

  private record LocateRequest(List<String> cids, @JsonProperty("docIDs") List<String> docIds) {}

  private record Locations(String feedId, List<Long> seqs, List<String> times) {}

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.POST,
            "/changes/locate",
            "changes_locate",
            "changes",
            "Return the sequence numbers of commits, 0 for unknown ones")
        .jsonBody(LocateRequest.class)
        .answers(Locations.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var body = call.bodyJson(LocateRequest.class);
    List<String> cids = body.cids();
    List<DocId> docIds = body.docIds().stream().map(DocId::new).toList();
    if (cids.size() > COMMITS_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "too many commits", "Max", COMMITS_MAX);
    }

    List<FeedMarks.Location> found =
        marks.locate(cids.stream().map(Cid::fromText).toList(), docIds, call.principal());
    return Response.json(
        new Locations(
            marks.feedId(),
            found.stream().map(FeedMarks.Location::seq).toList(),
            found.stream().map(it -> Objects.toString(it.time(), "")).toList()));
  }
}
