package io.defradb.replication.pushlog;

import io.defradb.db.merge.Rejections;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import io.defradb.replication.problem.ProblemCodec;
import io.defradb.replication.rpc.RpcClient;
import io.defradb.replication.rpc.RpcHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Pushes commits to peers with the gRPC method {@code PushLog}, and provides the server's handlers
 * for such calls from peers.
 */
public final class PushLogSender {
  public static final String PUSH_LOG = "PushLog";
  private static final String GET_IDENTITY = "GetIdentity";
  private static final String REFUSED = "Refused";
  private static final String PROBLEMS = "Problems";
  private static final int PROBLEMS_MAX = 16;
  private static final Bytes EMPTY_MAP = Bytes.hex("a0");

  private final RpcClient client;

  public PushLogSender(RpcClient client) {
    this.client = client;
  }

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

  private static List<Problem> first(List<Problem> problems) {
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

  /**
   * Encodes the result of a push. A forbidden change is not reported as a failed call, because the
   * Go node would push it again indefinitely, and nothing that follows it.
   */
  private static Bytes answer(
      List<Problem> problems, @Nullable Throwable failure, boolean isMember) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause == null && problems.isEmpty()) {
      return EMPTY_MAP;
    }
    if (cause == null) {
      var reply = new CborWriter(256).mapHeader(1).text(PROBLEMS);
      ProblemCodec.write(reply, first(problems));
      return Bytes.wrap(reply.toBytes());
    }
    if (cause instanceof DefraException known
        && (known.code() == ErrorCode.FORBIDDEN
            || (!isMember && Rejections.isOutsideFilter(known)))) {
      var reply = new CborWriter(256).mapHeader(1).text(REFUSED).text(known.getMessage());
      return Bytes.wrap(reply.toBytes());
    }
    throw new CompletionException(cause);
  }

  /** Returns the methods that every node serves. {@code identity} proves this node's identity. */
  public static Map<String, RpcHandler> handlers(PushLogReceiver receiver, RpcHandler identity) {
    return handlers(receiver, identity, peer -> false);
  }

  /**
   * Returns the methods that every node serves.
   *
   * @param isMember selects the peers that keep pushing other commits while they retry one outside
   *     their filter
   */
  public static Map<String, RpcHandler> handlers(
      PushLogReceiver receiver, RpcHandler identity, Predicate<PeerId> isMember) {
    return Map.of(
        PUSH_LOG,
        (caller, request) -> {
          try {
            PushLog log = PushLog.decode(request);
            return (PushLog.isProbe(request)
                    ? receiver.probe(log, caller)
                    : receiver.receive(log, caller))
                .handle(
                    (problems, failure) ->
                        answer(problems, failure, failure != null && isMember.test(caller)));
          } catch (RuntimeException malformed) {
            return CompletableFuture.failedFuture(malformed);
          }
        },
        GET_IDENTITY,
        identity);
  }
}
