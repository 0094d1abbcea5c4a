package io.defradb.replication.rpc;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.CompletionStage;

/** Handles the incoming calls of one gRPC method from peers. */
@FunctionalInterface
public interface RpcHandler {
  /**
   * Handles a request. Called on the connection's event loop; must not block. A failure is sent to
   * the caller as status 2 with its message.
   */
  CompletionStage<Bytes> respond(PeerId caller, Bytes request);
}
