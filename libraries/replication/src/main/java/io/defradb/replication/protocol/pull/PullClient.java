package io.defradb.replication.protocol.pull;

import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.replication.gate.changes.CheckResult;
import io.defradb.replication.gate.changes.HeadsResult;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.protocol.rpc.SingleMessages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sends the requests of the pull protocol over one connection. They fail with the errors of
 * streams, and with PEER_FAULT for a malformed response. Thread-safe and non-blocking.
 */
public record PullClient(Connection connection) {
  private static final int RESPONSE_BYTES_MAX = 4 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  public CompletionStage<PullPage> changes(PullRequest.Changes request) {
    return send(
        request,
        TIMEOUT.plus(request.timeout()),
        in -> PullPage.read(in, request.selections().size()));
  }

  /** Requests the heads of any number of documents, page by page. */
  public CompletionStage<HeadsResult> heads(String collectionId, List<DocId> docIds) {
    CompletionStage<HeadsResult> all = CompletableFuture.completedFuture(HeadsResult.EMPTY);
    for (int i = 0; i < docIds.size(); i += PullRequest.DOCUMENTS_MAX) {
      int end = Math.min(docIds.size(), i + PullRequest.DOCUMENTS_MAX);
      var request = new PullRequest.Heads(collectionId, docIds.subList(i, end));
      all =
          all.thenCompose(
              before -> send(request, TIMEOUT, HeadsResult::read).thenApply(before::and));
    }
    return all;
  }

  /** Returns which of some commits the peer lacks, and the end of its log. */
  public CompletionStage<CheckResult> check(PullRequest.Check request) {
    return send(request, TIMEOUT, CheckResult::read);
  }

  private <T> CompletionStage<T> send(
      PullRequest request, Duration timeout, Function<ByteSource, T> decoder) {
    return connection
        .open(List.of(PullServer.PROTOCOL))
        .thenCompose(
            stream -> SingleMessages.request(stream, request.encode(), RESPONSE_BYTES_MAX, timeout))
        .thenApply(response -> {
          try {
            return decoder.apply(new ByteSource(response.unsafeArray()));
          } catch (DefraException malformed) {
            throw new DefraException(
                ErrorCode.PEER_FAULT, "the peer's list of changes is malformed");
          }
        });
  }
}
