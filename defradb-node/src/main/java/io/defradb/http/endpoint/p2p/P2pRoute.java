package io.defradb.http.endpoint.p2p;

import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.replication.Replication;

/**
 * Pairs the description of one HTTP operation below {@code /api/v0/p2p} (method, path, schemas)
 * with the handler that runs it on the node's replication service.
 */
record P2pRoute(Operation operation, Handler handler) {
  interface Handler {
    Response answer(Replication replication, HttpCall call);
  }
}
