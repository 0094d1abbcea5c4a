package io.defradb.replication.job.replicator;

import io.defradb.replication.Sharing;

/**
 * The filter condition that limits which documents of one collection a replicator pushes to its
 * peer. A removed one stays as {@link #NONE} until all existing documents were pushed, so that it
 * remains known until then which of them the peer has.
 *
 * @param json conditions as in GraphQL
 * @param wasWhole whether the peer received the whole collection before it had a filter; false
 *     again once all existing documents were tested
 */
record CollectionFilter(String json, boolean wasWhole) {
  /** The filter that all documents match. */
  static final String NONE = Sharing.UNFILTERED;

  boolean isRemoved() {
    return json.equals(NONE);
  }
}
