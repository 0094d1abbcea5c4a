package io.defradb.http;

import java.util.List;

/**
 * Bundles what the HTTP server needs to serve a node's API: the endpoints, the clients' open
 * transactions, the authentication and permission checks, and the records of requests. Replaced as
 * a whole when the node restarts in place.
 */
public record HttpApi(
    List<Endpoint> endpoints,
    TransactionSessions transactions,
    LoginCheck logins,
    Administration administration,
    RunningRequests requests,
    Auditor auditor) {
  public HttpApi {
    endpoints = List.copyOf(endpoints);
  }

  /** Creates an API whose only login is a token, without an audit log. */
  public HttpApi(
      List<Endpoint> endpoints,
      TransactionSessions transactions,
      Authenticator tokens,
      Administration administration) {
    this(
        endpoints,
        transactions,
        (LoginCheck) attempt -> tokens.authenticate(attempt.authorization(), attempt.host()),
        administration,
        new RunningRequests(),
        Auditor.NONE);
  }
}
