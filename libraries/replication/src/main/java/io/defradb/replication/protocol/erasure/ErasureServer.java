package io.defradb.replication.protocol.erasure;

import io.defradb.crypto.Signer;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.reader.JournalReader;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Serves the erasure protocol. Thread-safe and non-blocking.
 *
 * @param key signs the orders and receipts of this node
 * @param intake processes a notice, or the receipts of a request
 */
public record ErasureServer(
    Signer key, BiFunction<PeerId, ErasureRequest, CompletionStage<?>> intake)
    implements ProtocolServer.OfRequests<PeerAccess, ErasureRequest> {
  @Override
  public Protocol<PeerAccess, ErasureRequest> protocol() {
    var limits = new Protocol.Limits(ErasureRequest.BYTES_MAX, 256, 2);
    return Protocol.message(ErasureRequest.PROTOCOL, limits, ErasureRequest::decode, Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, ErasureRequest request) {
    return intake
        .apply(caller.peer(), request)
        .thenCompose(done ->
            request.isNotice()
                ? CompletableFuture.completedFuture(Bytes.EMPTY)
                : caller.readAs(
                    null, view -> new JournalReader(view, key).read(request.position()).encode()));
  }
}
