package io.defradb.replication.job.follow;

import io.defradb.db.account.Notice;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.replication.Problem;

/**
 * Describes the problems of the exchange with one peer for a status.
 *
 * @param peer the name of the peer in the status
 */
public record PeerProblems(String peer) {
  /** Converts a problem of replication. */
  public SyncProblem of(Problem problem) {
    return new SyncProblem(
        peer, problem.cause().label(), problem.collection(), problem.docId(), problem.text());
  }

  /**
   * Creates a problem whose message ends with its collection and document, unless they are empty.
   */
  public SyncProblem of(Notice cause, String collection, String docId, String detail) {
    String place =
        (collection.isEmpty() ? "" : ". Collection: " + collection)
            + (docId.isEmpty() ? "" : ", DocID: " + docId);
    return new SyncProblem(peer, cause.label(), collection, docId, detail + place);
  }
}
