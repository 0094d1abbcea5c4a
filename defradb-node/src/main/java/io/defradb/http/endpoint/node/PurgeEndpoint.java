package io.defradb.http.endpoint.node;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code POST /api/v0/purge}, which deletes all data of a node that runs in
 * development mode. An error is a bare JSON string.
 */
record PurgeEndpoint(NodeControl node) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
        Permission.NAC_PURGE,
        Method.POST,
        "/purge",
        "purge",
        "schema",
        "Delete all data and restart the database");
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    if (!node.isDevelopment()) {
      return Response.json(
          400, new JsonWriter().string("cannot purge database when development mode is disabled"));
    }
    call.transactSeparately(
        true,
        transaction -> {
          transaction.nodeAccess().require(call.principal(), Permission.NAC_PURGE);
          return Response.empty();
        });
    node.purge();
    return Response.empty();
  }
}
