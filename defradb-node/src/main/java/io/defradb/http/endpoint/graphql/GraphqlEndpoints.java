package io.defradb.http.endpoint.graphql;

import io.defradb.http.Endpoint;
import io.defradb.http.Method;
import java.util.List;

/**
 * Lists the HTTP endpoints that run GraphQL requests: {@code /api/v0/graphql}, and {@code
 * /api/v0/ccip} for Ethereum CCIP Read gateways.
 */
public final class GraphqlEndpoints {
  private GraphqlEndpoints() {}

  public static List<Endpoint> all(GraphqlService service) {
    return List.of(
        new GraphqlEndpoint(service, Method.POST),
        new GraphqlEndpoint(service, Method.GET),
        new CcipEndpoint(service, Method.POST),
        new CcipEndpoint(service, Method.GET));
  }
}
