package io.defradb.http.endpoint.changes;

import io.defradb.db.feed.Feed;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.multiformats.Cid;
import java.util.List;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/documents/{docID}}, which returns the change feed
 * entries of one document in pages, the newest first.
 */
record DocumentHistoryEndpoint(Feed feed) implements Endpoint {
  private static final int LIMIT = 100;
  private static final int LIMIT_MAX = 1000;
  private static final int COMMITS_MAX = 10_000;

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/changes/documents/{docID}",
            "changes_document",
            "changes",
            "Read the entries of one document, the newest first")
        .pathParameter("docID", "DocID")
        .queryInteger("limit", "maximum number of entries, 1 to 1000")
        .queryOrEmpty("from", "the next commits of the previous page, separated by commas")
        .answers(FeedBodies.History.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var parameters = new Parameters(call);
    DocId docId = DocIds.parse(call.pathParameter("docID"));
    List<Cid> from = parameters.list("from", COMMITS_MAX).stream().map(Cid::fromText).toList();
    int limit = (int) parameters.number("limit", LIMIT, 1, LIMIT_MAX);
    return Response.json(feed.history(docId, from, limit, call.principal()));
  }
}
