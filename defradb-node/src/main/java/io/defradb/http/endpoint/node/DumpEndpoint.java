package io.defradb.http.endpoint.node;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /api/v0/debug/dump}, which prints the content of the node's store to
 * its log output for debugging.
 */
record DumpEndpoint(NodeControl node) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
        Permission.NODE_DUMP,
        Method.GET,
        "/debug/dump",
        "debug_dump",
        "schema",
        "Write the stored data to the log");
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireChanging(); // repeated calls could fill the log
    node.dump();
    return Response.empty();
  }
}
