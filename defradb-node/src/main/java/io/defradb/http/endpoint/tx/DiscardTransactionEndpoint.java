package io.defradb.http.endpoint.tx;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code DELETE /api/v0/tx/{id}}, which rolls back a transaction that the client
 * opened earlier.
 */
record DiscardTransactionEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.DELETE,
            "/tx/{id}",
            "transaction_discard",
            "transaction",
            "Discard a transaction")
        .pathParameter("id", "The transaction's ID", "{\"type\":\"integer\"}")
        .transactionInPath();
  }

  @Override
  public Response handle(HttpCall call) {
    call.requiredSession().discard();
    return Response.empty();
  }
}
