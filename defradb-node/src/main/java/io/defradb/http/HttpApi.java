package io.defradb.http;

import java.util.List;

/**
 * Bundles what the HTTP server needs to serve a node's API: the endpoints, the clients' open
 * transactions, and the authentication and permission checks. Replaced as a whole when the node
 * restarts in place.
 */
public record HttpApi(
    List<Endpoint> endpoints,
    TransactionSessions transactions,
    Authenticator authenticator,
    Administration administration) {
  public HttpApi {
    endpoints = List.copyOf(endpoints);
  }
}
