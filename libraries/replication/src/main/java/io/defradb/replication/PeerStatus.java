package io.defradb.replication;

import io.defradb.db.account.Notice;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A status report on replication to one peer: whether it is connected, how far it has acknowledged
 * this node's commit log, and which pushes have failed.
 *
 * @param peerId base58 peer ID
 * @param isConnected whether the peer is connected
 * @param acknowledgedSeq log position up to which the peer has acknowledged every replicated
 *     commit, except those of the pending documents
 * @param lastSeq position of the newest log entry
 * @param owedDocuments documents whose push failed and will be retried, and those that the peer has
 *     stored and does not show
 * @param refusedDocuments documents with changes that the peer rejects, because their signers lack
 *     the permission there; pushed again when they change or the replicator is configured again
 * @param lastSuccess time of the last acknowledgement, {@code null} = none since the node started
 * @param lastFailure reason why a collection is not pushed now, or else the first problem; {@code
 *     null} = neither
 * @param problems a bounded selection of the current problems, with warnings last
 */
public record PeerStatus(
    String peerId,
    boolean isConnected,
    long acknowledgedSeq,
    long lastSeq,
    int owedDocuments,
    int refusedDocuments,
    @Nullable Instant lastSuccess,
    @Nullable String lastFailure,
    List<Problem> problems) {
  public PeerStatus {
    problems = List.copyOf(problems);
  }

  /**
   * Returns the number of log entries that were not processed yet, plus the owed and refused
   * documents. It is 0 only if the peer lacks nothing, which is unknown while two nodes use its ID
   * or a clock keeps it from proving its identity.
   */
  public long lag() {
    long lag = Math.max(0, lastSeq - acknowledgedSeq) + owedDocuments + refusedDocuments;
    boolean isUnknown =
        problems.stream()
            .anyMatch(problem ->
                problem.cause() == Notice.CLONED_PEER || problem.cause() == Notice.WRONG_CLOCK);
    return isUnknown ? Math.max(1, lag) : lag;
  }

  /** Returns this status with a further problem that comes first. */
  public PeerStatus withProblem(Problem first) {
    List<Problem> all = new ArrayList<>(problems);
    all.addFirst(first);
    return new PeerStatus(
        peerId,
        isConnected,
        acknowledgedSeq,
        lastSeq,
        owedDocuments,
        refusedDocuments,
        lastSuccess,
        first.text(),
        all);
  }
}
