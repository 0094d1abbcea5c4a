package io.defradb.http.endpoint.p2p;

import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.replication.PeerInfo;
import java.util.function.Supplier;

/**
 * The HTTP endpoint {@code GET /api/v0/p2p/info}, which returns the node's libp2p peer ID and
 * addresses, in the variant for a node that has peers but does not replicate.
 */
record PeerInfoEndpoint(Operation operation, Supplier<PeerInfo> peer) implements Endpoint {
  @Override
  public Response handle(HttpCall call) {
    var json = new JsonWriter();
    PeerJson.write(json, peer.get());
    return Response.json(json);
  }
}
