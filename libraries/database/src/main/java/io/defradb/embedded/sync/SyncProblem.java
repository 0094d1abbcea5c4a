package io.defradb.embedded.sync;

import io.defradb.api.PublicApi;

/**
 * A problem or warning of a sync. It contains no values of documents.
 *
 * @param peer the configured address of a named peer, the name of a fleet's member, or else the
 *     peer's ID
 * @param cause a fixed label, such as {@code unreachable} or {@code missing_collection}
 * @param collection empty if the problem concerns the connection
 * @param docId empty if the problem does not concern a single document
 * @param message the cause, the place and the remedy
 */
@PublicApi
public record SyncProblem(
    String peer, String cause, String collection, String docId, String message) {
  @Override
  public String toString() {
    return peer + ": " + message;
  }
}
