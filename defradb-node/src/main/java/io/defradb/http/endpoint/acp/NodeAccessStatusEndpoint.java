package io.defradb.http.endpoint.acp;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /api/v0/acp/node/status}, which reports whether access control for
 * the node's administrative operations is enabled.
 */
record NodeAccessStatusEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.NAC_STATUS,
            Method.GET,
            "/acp/node/status",
            "Check status of nac",
            AcpEndpoints.TAG,
            "Node access control")
        .answers("{\"type\":\"object\",\"properties\":{\"Status\":{\"type\":\"string\"}}}");
  }

  @Override
  public Response handle(HttpCall call) {
    return call.transact(
        true,
        transaction -> {
          NodeAccess access = transaction.nodeAccess();
          access.require(call.principal(), Permission.NAC_STATUS);
          return Response.json(
              new JsonWriter()
                  .beginObject()
                  .name("Status")
                  .string(access.status().text())
                  .endObject());
        });
  }
}
