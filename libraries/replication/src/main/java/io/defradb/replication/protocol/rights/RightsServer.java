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
    if (request instanceof RightsRequest.Lookup lookup) {
      return reader
          .lookUp(caller, lookup.collectionId(), lookup.docIds())
          .thenApply(RightsPage::encode);
    }
    if (request instanceof RightsRequest.Changes changes) {
      return reader
          .changes(caller, changes.collectionIds(), changes.position())
          .thenApply(RightsPage::encode);
    }
    noticed.accept(caller.peer());
    return CompletableFuture.completedFuture(RightsPage.EMPTY.encode());
  }
}
