package io.defradb.http.endpoint.node;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.nio.charset.StandardCharsets;

/**
 * The HTTP endpoint {@code GET /metrics}, which returns the node's metrics in the Prometheus text
 * format.
 */
record MetricsEndpoint(NodeControl node) implements Endpoint {
  private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  @Override
  public Operation operation() {
    return Operation.root("/metrics", "metrics", "Get metrics in the Prometheus text format")
        .guardedBy(Permission.METRICS_READ);
  }

  @Override
  public boolean isProbe() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    byte[] page = node.metrics().getBytes(StandardCharsets.UTF_8);
    return new Response.Buffered(200, CONTENT_TYPE, page, page.length);
  }
}
