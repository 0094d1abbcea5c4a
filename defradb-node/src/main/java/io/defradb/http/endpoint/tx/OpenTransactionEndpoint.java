package io.defradb.http.endpoint.tx;

import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.TransactionSessions;

/**
 * The HTTP endpoints {@code POST /api/v0/tx} and {@code POST /api/v0/tx/concurrent}, which open a
 * transaction and return its ID for use in later requests. Both routes behave alike: requests of
 * one transaction always run one after the other.
 */
record OpenTransactionEndpoint(TransactionSessions sessions, String path, String id, String summary)
    implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(Method.POST, path, id, "transaction", summary)
        .queryFlag("read_only", "Whether the transaction is read-only")
        .answers("{\"type\":\"object\",\"properties\":{\"id\":{\"type\":\"integer\"}}}");
  }

  @Override
  public Response handle(HttpCall call) {
    long opened = sessions.open(call.queryFlag("read_only"), call.quota()).id();
    return Response.json(new JsonWriter().beginObject().name("id").number(opened).endObject());
  }
}
