package io.defradb.replication.protocol.rights;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.reader.RightsPage;
import io.defradb.replication.gate.reader.RightsReader;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Serves the rights protocol. Thread-safe and non-blocking.
 *
 * @param noticed receives the peers that report new rights
 */
record RightsServer(RightsReader reader, Consumer<PeerId> noticed)
    implements ProtocolServer.OfRequests<PeerAccess, RightsRequest> {
  @Override
  public Protocol<PeerAccess, RightsRequest> protocol() {
    var limits = new Protocol.Limits(RightsRequest.BYTES_MAX, 64, 8);
    return Protocol.message(RightsRequest.PROTOCOL, limits, RightsRequest::decode, Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, RightsRequest request) {
    return switch (request) {
      case RightsRequest.Lookup(String collectionId, var docIds) ->
          reader.lookUp(caller, collectionId, docIds).thenApply(RightsPage::encode);
      case RightsRequest.Changes(var collectionIds, Bytes position) ->
          reader.changes(caller, collectionIds, position).thenApply(RightsPage::encode);
      case RightsRequest.Notice _ -> {
        noticed.accept(caller.peer());
        yield CompletableFuture.completedFuture(RightsPage.EMPTY.encode());
      }
    };
  }
}
