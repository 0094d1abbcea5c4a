package io.defradb.http.endpoint.graphql;

import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;

/**
 * The empty stream that stands for an open WebSocket. Like any stream, it counts towards the
 * caller's quota, is listed as a running request, and ends with the caller's login.
 */
final class ConnectionStream implements StreamSource {
  /** The server checks the login before each pull. */
  private static final long CHECK_MILLIS = 5_000;

  @Override
  public Progress pull(StreamBuffer out) {
    return Progress.waitAtMost(CHECK_MILLIS);
  }

  @Override
  public void close() {}
}
