package io.defradb.replication.protocol.push;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.ProblemCodec;
import io.defradb.replication.protocol.rpc.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Pushes commits to peers with the gRPC method {@code PushLog}. */
public record PushLogSender(RpcClient client) {
  public static final String PUSH_LOG = "PushLog";

  static final String REFUSED = "Refused";
  static final String PROBLEMS = "Problems";
  private static final int PROBLEMS_MAX = 16;
  static final Bytes EMPTY_MAP = Bytes.hex("a0");

  /**
   * Pushes a commit. Completes when the peer has it with everything below it, with the problems
   * that the peer reports. Fails with the errors of a call, and with FORBIDDEN if the peer rejects
   * the change.
   */
  public CompletionStage<List<Problem>> send(PeerId peer, PushLog log, Duration limit) {
    return client.call(peer, PUSH_LOG, log.encode(), limit).thenApply(PushLogSender::problems);
  }

  /** Returns whether a Java node has applied a commit; false if the call fails. */
  public CompletionStage<Boolean> probe(PeerId peer, PushLog log, Duration limit) {
    return client
        .call(peer, PUSH_LOG, log.encodeProbe(), limit)
        .thenApply(PushLogSender::problems)
        .handle((problems, failure) -> failure == null);
  }

  private static List<Problem> problems(Bytes reply) {
    if (reply.isEmpty()) {
      return List.of();
    }
    var fields = new CborFields(reply);
    while (fields.hasNext()) {
      String name = fields.next();
      if (name.equalsIgnoreCase(REFUSED) && fields.value().peek() == CborReader.Type.TEXT) {
        throw new DefraException(ErrorCode.FORBIDDEN, fields.value().text());
      }
      if (name.equalsIgnoreCase(PROBLEMS)) {
        return first(ProblemCodec.read(fields.value()));
      }
      fields.skip();
    }
    return List.of();
  }

  static List<Problem> first(List<Problem> problems) {
    return problems.stream().limit(PROBLEMS_MAX).toList();
  }

  /**
   * Pushes a commit until the peer has stored it with everything below it or {@code enough}
   * completes, which cancels the call. Fails with the errors of a call, and with PEER_TIMEOUT after
   * the limit.
   */
  public CompletionStage<Void> sendUntil(
      PeerId peer, PushLog log, Duration limit, CompletionStage<Void> enough) {
    CompletableFuture<Bytes> call =
        client.callWithin(peer, PUSH_LOG, log.encode(), limit).toCompletableFuture();
    enough.whenComplete((done, failure) -> call.complete(EMPTY_MAP));
    return call.thenAccept(reply -> {});
  }
}
