package io.defradb.http.endpoint.hub;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.db.feed.FeedMarks;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonShape;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Objects;

/**
 * The HTTP endpoint {@code POST /api/v0/changes/locate}, which returns the sequence numbers that
 * commits of documents have in this node's feed.
 */
record LocateCommitsEndpoint(FeedMarks marks) implements Endpoint {
  private static final int COMMITS_MAX = 10_000;
  private static final JsonShape SHAPE =
      JsonShape.of("http.locateRequest").texts("cids").texts("docIDs");
  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"feedId":{"type":"string"},
      "seqs":{"type":"array","items":{"type":"integer"}},
      "times":{"type":"array","items":{"type":"string"}}}}\
      """;

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.FEED_CONSUME,
            Method.POST,
            "/changes/locate",
            "changes_locate",
            "changes",
            "Return the sequence numbers of commits, 0 for unknown ones")
        .jsonBody(SHAPE)
        .answers(ANSWER_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var body = call.bodyJson(SHAPE);
    List<String> cids = body.texts("cids");
    List<DocId> docIds = body.texts("docIDs").stream().map(DocId::new).toList();
    if (cids.size() > COMMITS_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "too many commits", "Max", COMMITS_MAX);
    }
    var json = new JsonWriter().beginObject().name("feedId").string(marks.feedId());
    List<FeedMarks.Location> found =
        marks.locate(cids.stream().map(Cid::fromText).toList(), docIds, call.principal());
    json.name("seqs").beginArray();
    found.forEach(it -> json.number(it.seq()));
    json.endArray().name("times").beginArray();
    found.forEach(it -> json.string(Objects.toString(it.time(), "")));
    return Response.json(json.endArray().endObject());
  }
}
