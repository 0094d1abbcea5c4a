package io.defradb.http.endpoint.tx;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code POST /api/v0/tx/{id}}, which commits a transaction that the client
 * opened earlier. After a conflict it can only be discarded.
 */
record CommitTransactionEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.POST, "/tx/{id}", "transaction_commit", "transaction", "Commit a transaction")
        .pathParameter("id", "The transaction's ID", "{\"type\":\"integer\"}")
        .transactionInPath();
  }

  @Override
  public Response handle(HttpCall call) {
    call.requiredSession().commit();
    return Response.empty();
  }
}
