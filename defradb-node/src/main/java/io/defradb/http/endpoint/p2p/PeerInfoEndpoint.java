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
 * addresses when the API is set up without a replication service.
 */
record PeerInfoEndpoint(Operation operation, Supplier<PeerInfo> peer) implements Endpoint {
  @Override
  public Response handle(HttpCall call) {
    var json = new JsonWriter();
    PeerJson.write(json, peer.get());
    return Response.json(json);
  }
}
