package io.defradb.replication;

import java.time.Instant;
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
 * @param owedDocuments pending documents, whose push failed and will be retried
 * @param refusedDocuments documents with changes that the peer rejects, because their signers lack
 *     the permission there; pushed again when they change or the replicator is configured again
 * @param lastSuccess time of the last acknowledgement, {@code null} = none since the node started
 * @param lastFailure reason why the last push failed or a collection is not pushed now, {@code
 *     null} = neither
 */
public record PeerStatus(
    String peerId,
    boolean isConnected,
    long acknowledgedSeq,
    long lastSeq,
    int owedDocuments,
    int refusedDocuments,
    @Nullable Instant lastSuccess,
    @Nullable String lastFailure) {
  /** Returns the number of log entries that were not processed yet. */
  public long lag() {
    return Math.max(0, lastSeq - acknowledgedSeq);
  }
}
