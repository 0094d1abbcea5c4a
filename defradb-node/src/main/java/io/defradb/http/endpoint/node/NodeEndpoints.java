package io.defradb.http.endpoint.node;

import io.defradb.http.Endpoint;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the HTTP endpoints for operating the node itself: health check, identity, caller, purge,
 * debug dump, metrics and the OpenAPI document.
 */
public final class NodeEndpoints {
  private NodeEndpoints() {}

  /** Returns {@code others}, the endpoints of the node itself, and one that describes them all. */
  public static List<Endpoint> with(NodeControl node, List<Endpoint> others) {
    var all = new ArrayList<Endpoint>(others);
    all.add(new HealthCheckEndpoint(node));
    all.add(new NodeIdentityEndpoint(node));
    all.add(new CallerEndpoint());
    all.add(new PurgeEndpoint(node));
    all.add(new DumpEndpoint(node));
    all.add(new MetricsEndpoint(node));
    all.add(new ApiDescriptionEndpoint(all.stream().map(Endpoint::operation).toList()));
    return all;
  }
}
