package io.defradb.http.endpoint.changes;

import io.defradb.db.feed.FeedGoneException;
import io.defradb.document.JsonWriter;
import io.defradb.http.Response;

/**
 * Builds the HTTP 410 response for a client whose resume position is not in the node's change feed,
 * with the sequence numbers that are available.
 */
final class GoneResponse {
  private static final int GONE = 410;

  private GoneResponse() {}

  static Response of(FeedGoneException gone) {
    var json = new JsonWriter().beginObject();
    json.name("error").string(gone.getMessage()).name("code").string(gone.code().name());
    json.name("feedId").string(gone.feedId()).name("oldestSeq").number(gone.oldestSeq());
    return Response.json(GONE, json.name("newestSeq").number(gone.newestSeq()).endObject());
  }
}
