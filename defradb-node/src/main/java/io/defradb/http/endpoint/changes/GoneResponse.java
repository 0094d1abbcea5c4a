package io.defradb.http.endpoint.changes;

import io.defradb.db.feed.FeedGoneException;
import io.defradb.http.Response;

/**
 * Builds the HTTP 410 response for a client whose resume position is not in the node's change feed,
 * with the sequence numbers that are available.
 */
final class GoneResponse {
  private static final int GONE = 410;

  private record Gone(String error, String code, String feedId, long oldestSeq, long newestSeq) {}

  private GoneResponse() {}

  static Response of(FeedGoneException gone) {
    return Response.json(
        GONE,
        new Gone(
            gone.getMessage(),
            gone.code().name(),
            gone.feedId(),
            gone.oldestSeq(),
            gone.newestSeq()));
  }
}
