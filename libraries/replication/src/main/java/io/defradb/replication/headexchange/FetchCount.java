package io.defradb.replication.headexchange;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * The outcome of fetching missing commits during anti-entropy with a peer: how many documents
 * changed, and whether some were skipped because a node was busy.
 *
 * @param documents number of documents that have changed
 * @param isBusy whether some were not fetched because a node was busy
 */
record FetchCount(int documents, boolean isBusy) {
  static final FetchCount NONE = new FetchCount(0, false);

  FetchCount plus(FetchCount other) {
    return new FetchCount(documents + other.documents, isBusy || other.isBusy);
  }

  /** Returns the number of documents. Throws BUSY if a busy node is the reason for having none. */
  int requireProgress() {
    if (isBusy && documents == 0) {
      throw new DefraException(
          ErrorCode.BUSY, "no document could be fetched because a node is busy");
    }
    return documents;
  }
}
