package io.defradb.replication.protocol.push;

import io.defradb.db.merge.Rejections;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.problem.ProblemCodec;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves the gRPC method {@code PushLog}. Thread-safe and non-blocking.
 *
 * @param precondition fails for the pushes of a collection that are rejected before any fetch
 * @param isMember selects the peers that keep pushing other commits while they retry one outside
 *     their filter
 */
public record PushLogServer(
    PushLogReceiver receiver,
    BiFunction<PeerId, String, CompletionStage<?>> precondition,
    Predicate<PeerId> isMember)
    implements ProtocolServer.OfRequests<PeerId, PushLogServer.Push> {
  /** A pushed commit, or the question whether it is applied. */
  record Push(PushLog log, boolean isProbe) {
    static Push decode(Bytes request) {
      return new Push(PushLog.decode(request), PushLog.isProbe(request));
    }
  }

  @Override
  public Protocol<PeerId, Push> protocol() {
    return new Protocol<>(
        Protocol.Transport.CALL,
        PushLogSender.PUSH_LOG,
        Protocol.Limits.SHARED,
        Push::decode,
        Check.ADMISSION);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerId caller, Push push) {
    return precondition
        .apply(caller, push.log.collectionId())
        .thenCompose(met ->
            push.isProbe ? receiver.probe(push.log, caller) : receiver.receive(push.log, caller))
        .handle((problems, failure) ->
            answer(problems, failure, failure != null && isMember.test(caller)));
  }

  /**
   * Encodes the result of a push. A forbidden change is not reported as a failed call, because the
   * Go node would push it again indefinitely, and nothing that follows it.
   */
  private static Bytes answer(
      List<Problem> problems, @Nullable Throwable failure, boolean isMember) {
    Throwable cause = Causes.ofNullable(failure);
    if (cause == null && problems.isEmpty()) {
      return PushLogSender.EMPTY_MAP;
    }
    if (cause == null) {
      var reply = new CborWriter(256).mapHeader(1).text(PushLogSender.PROBLEMS);
      ProblemCodec.write(reply, PushLogSender.first(problems));
      return Bytes.wrap(reply.toBytes());
    }
    if (cause instanceof DefraException known
        && (known.code() == ErrorCode.FORBIDDEN
            || (!isMember && Rejections.isOutsideFilter(known)))) {
      var reply =
          new CborWriter(256).mapHeader(1).text(PushLogSender.REFUSED).text(known.getMessage());
      return Bytes.wrap(reply.toBytes());
    }
    throw new CompletionException(cause);
  }
}
