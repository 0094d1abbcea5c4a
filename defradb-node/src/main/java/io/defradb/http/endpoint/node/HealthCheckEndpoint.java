package io.defradb.http.endpoint.node;

import io.defradb.document.JsonWriter;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /health-check}, which confirms that the node responds and that its
 * store and its audit log work. Anyone may call it, so a failure has no details such as file names.
 */
record HealthCheckEndpoint(NodeControl node) implements Endpoint {
  private static final String ALLOW_FULL = "allow_full_disk";

  @Override
  public Operation operation() {
    return Operation.root("/health-check", "health_check", "Check whether the node works")
        .queryFlag(ALLOW_FULL, "A node that can only read is healthy, too");
  }

  @Override
  public boolean isProbe() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    if (!node.isAuditWritable()) {
      return unhealthy(ErrorCode.BUSY);
    }
    return node.storeFailure()
        .filter(code -> code != ErrorCode.STORAGE_FULL || !call.queryFlag(ALLOW_FULL))
        .map(HealthCheckEndpoint::unhealthy)
        .orElseGet(() -> Response.json(new JsonWriter().string("Healthy")));
  }

  private static Response unhealthy(ErrorCode code) {
    String text =
        switch (code) {
          case STORAGE_FULL -> "no space left on device: the node is read-only";
          case BUSY -> "the audit log cannot be written: the node rejects all requests";
          case CORRUPT -> "store is corrupt: see the node's log";
          default -> "store failed: see the node's log";
        };
    var json = new JsonWriter();
    json.beginObject().name("error").string(text).name("code").string(code.name()).endObject();
    return Response.json(503, json);
  }
}
