package io.defradb.replication.protocol.fieldkey;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.protocol.fieldkey.KeyMessages.Listing;
import io.defradb.replication.protocol.fieldkey.KeyMessages.SentKey;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Gives peers the keys that they may read. A denied key looks like a key that this node lacks.
 *
 * @param activation starts the exchange for the collection of a request
 */
record KeyServer(Function<Listing, CompletionStage<?>> activation)
    implements ProtocolServer.OfRequests<PeerAccess, Listing> {
  @Override
  public Protocol<PeerAccess, Listing> protocol() {
    return Protocol.call(FieldKeyExchange.REQUEST, Listing::decode, Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, Listing request) {
    List<Cid> cids = request.items().stream().map(item -> Cid.fromBytes(item.toArray())).toList();
    return activation
        .apply(request)
        .thenCompose(done -> caller.proveUnlessMember())
        .thenCompose(identity ->
            caller.readAs(
                identity,
                view ->
                    view.fieldRights(request.collectionId()).stream()
                        .flatMap(rights -> rights.keys(cids).entrySet().stream())
                        .map(key -> new SentKey(key.getKey(), key.getValue()))
                        .toList()))
        .thenApply(KeyMessages::encode);
  }

  /** Receives the notices that name documents whose keys this node can request. */
  record Notices(BiFunction<PeerId, Listing, CompletionStage<?>> fetch)
      implements ProtocolServer.OfRequests<PeerId, Listing> {
    @Override
    public Protocol<PeerId, Listing> protocol() {
      return Protocol.call(FieldKeyExchange.NOTICE, Listing::decode, Check.NONE);
    }

    @Override
    public CompletionStage<Bytes> respond(PeerId caller, Listing notice) {
      return fetch.apply(caller, notice).thenApply(done -> Bytes.EMPTY);
    }
  }
}
