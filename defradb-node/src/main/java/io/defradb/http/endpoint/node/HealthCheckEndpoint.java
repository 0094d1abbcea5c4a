package io.defradb.http.endpoint.node;

import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /health-check}, a liveness probe that confirms that the node
 * responds.
 */
record HealthCheckEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.root("/health-check", "health_check", "Check whether the node responds");
  }

  @Override
  public boolean isProbe() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    return Response.json(new JsonWriter().string("Healthy"));
  }
}
