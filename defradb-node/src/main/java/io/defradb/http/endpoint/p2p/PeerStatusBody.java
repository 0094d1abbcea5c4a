package io.defradb.http.endpoint.p2p;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.replication.PeerAccount;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The progress and the account of one replicator, as the HTTP API shows them. */
record PeerStatusBody(
    @JsonProperty("ID") String id,
    @JsonProperty("Connected") boolean connected,
    @JsonProperty("AcknowledgedSeq") long acknowledgedSeq,
    @JsonProperty("LastSeq") long lastSeq,
    @JsonProperty("Lag") long lag,
    @JsonProperty("OwedDocuments") int owedDocuments,
    @JsonProperty("RefusedDocuments") int refusedDocuments,
    @JsonProperty("LastSuccess") @JsonInclude(ALWAYS) @Nullable Instant lastSuccess,
    @JsonProperty("LastFailure") @JsonInclude(ALWAYS) @Nullable String lastFailure,
    @JsonProperty("Problems") List<ProblemBody> problems,
    @JsonProperty("Pending") long pending,
    @JsonProperty("PendingSeconds") long pendingSeconds,
    @JsonProperty("Undelivered") List<Undelivered> undelivered,
    @JsonProperty("LeftOut") List<PeerAccount.LeftOut> leftOut) {
  static PeerStatusBody of(PeerStatus status, PeerAccount peer) {
    return new PeerStatusBody(
        status.peerId(),
        status.isConnected(),
        status.acknowledgedSeq(),
        status.lastSeq(),
        status.lag(),
        status.owedDocuments(),
        status.refusedDocuments(),
        status.lastSuccess(),
        status.lastFailure(),
        status.problems().stream().map(ProblemBody::of).toList(),
        peer.account().pending(),
        peer.account().pendingAge().toSeconds(),
        peer.account().entries().stream().map(Undelivered::of).toList(),
        peer.leftOut());
  }

  record ProblemBody(
      @JsonProperty("Cause") String cause,
      @JsonProperty("Collection") String collection,
      @JsonProperty("DocID") String docId,
      @JsonProperty("Field") String field,
      @JsonProperty("Detail") String detail,
      @JsonProperty("Manual") String manual) {
    static ProblemBody of(Problem it) {
      String cause = it.cause().label();
      return new ProblemBody(
          cause, it.collection(), it.docId(), it.field(), it.detail(), Notice.manual(cause));
    }
  }

  record Undelivered(
      @JsonProperty("State") AccountEntry.State state,
      @JsonProperty("Reason") String reason,
      @JsonProperty("Collection") String collection,
      @JsonProperty("Count") long count,
      @JsonProperty("DocIDs") List<String> docIds,
      @JsonProperty("Remedy") String remedy) {
    static Undelivered of(AccountEntry it) {
      return new Undelivered(
          it.state(), it.reason(), it.collection(), it.count(), it.samples(), it.remedy());
    }
  }
}
