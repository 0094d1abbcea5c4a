package io.defradb.http.endpoint.fleet;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.fleet.Fleet;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/** Pairs the description of an HTTP operation below {@code /api/v0/fleet} with its handler. */
record FleetRoute(Operation operation, Handler handler) {
  interface Handler {
    Response handle(Fleet fleet, HttpCall call);
  }

  static Operation get(String path, String id, String summary) {
    return Operation.guarded(Permission.PEER_READ, Method.GET, path, id, "fleet", summary)
        .codedErrors();
  }

  static Operation post(String path, String id, String summary) {
    return Operation.guarded(Permission.PEER_CHANGE, Method.POST, path, id, "fleet", summary)
        .codedErrors();
  }
}
