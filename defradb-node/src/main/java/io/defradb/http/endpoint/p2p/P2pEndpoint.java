package io.defradb.http.endpoint.p2p;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.replication.Replication;

/**
 * An HTTP endpoint below {@code /api/v0/p2p}, which passes each request to its operation's handler
 * together with the node's replication service.
 */
record P2pEndpoint(P2pRoute route, Replication replication) implements Endpoint {
  @Override
  public Operation operation() {
    return route.operation();
  }

  @Override
  public Response handle(HttpCall call) {
    if (operation().method() != Method.GET) {
      call.requireNoTransaction();
    }
    return route.handler().answer(replication, call);
  }
}
