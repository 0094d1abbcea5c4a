package io.defradb.replication.protocol.headexchange;

import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.problem.ProblemCodec;
import io.defradb.replication.gate.reader.ProblemReader;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.protocol.rpc.RpcException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lists the documents of a collection that a node has stored and does not show, and requests that
 * list from peers with the gRPC method {@value #METHOD}. Thread-safe and non-blocking.
 *
 * <p>A request is a CBOR array of the collection ID and a boolean that limits the list to commits
 * received from the caller. The response is described in {@link ProblemCodec}.
 */
public record UnappliedDocuments(RpcClient client)
    implements ProtocolServer.OfRequests<PeerAccess, UnappliedDocuments.Request> {
  public static final String METHOD = "GetUnshown";

  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** A peer's request for the problems of a collection. */
  record Request(String collectionId, boolean isOwnOnly) {
    static Request decode(Bytes message) {
      var in = new CborReader(message.unsafeArray(), 0, message.length());
      in.arrayHeader();
      return new Request(in.text(), in.bool());
    }
  }

  /**
   * Returns the first problems of a collection on a peer; none if the peer cannot report them.
   * Fails with the errors of a call.
   *
   * @param isOwnOnly whether only commits count that the peer has received from this node
   */
  public CompletionStage<List<Problem>> request(
      PeerId peer, String collectionId, boolean isOwnOnly) {
    var request = new CborWriter(128).arrayHeader(2).text(collectionId).bool(isOwnOnly);
    return client
        .call(peer, METHOD, Bytes.wrap(request.toBytes()), LIMIT)
        .thenApply(ProblemCodec::decode)
        .exceptionallyCompose(failure ->
            RpcException.isUnknownMethod(failure)
                ? CompletableFuture.completedFuture(List.of())
                : CompletableFuture.failedFuture(failure));
  }

  @Override
  public Protocol<PeerAccess, Request> protocol() {
    return new Protocol<>(
        Protocol.Transport.CALL, METHOD, Protocol.Limits.SHARED, Request::decode, Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, Request request) {
    return caller
        .read(view -> ProblemReader.list(view, request.collectionId, request.isOwnOnly))
        .thenApply(ProblemCodec::encode);
  }
}
