package io.defradb.replication.protocol.pull;

import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.replication.gate.changes.CheckResult;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.protocol.rpc.SingleMessages;
import java.time.Duration;
import java.util.List;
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

  /** Returns the heads of the documents that the peer has and lists to this node. */
  public CompletionStage<List<ChainHeads>> heads(PullRequest.Heads request) {
    return send(request, TIMEOUT, ChainCodec::chains);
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
        .thenApply(
            response -> {
              try {
                return decoder.apply(new ByteSource(response.unsafeArray()));
              } catch (DefraException malformed) {
                throw new DefraException(
                    ErrorCode.PEER_FAULT, "the peer's list of changes is malformed");
              }
            });
  }
}
