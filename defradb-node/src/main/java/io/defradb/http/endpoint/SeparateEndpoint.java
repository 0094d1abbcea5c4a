package io.defradb.http.endpoint;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.function.Function;

/** An endpoint whose operation cannot be part of a client's transaction. */
public record SeparateEndpoint(Operation operation, Function<HttpCall, Response> handler)
    implements Endpoint {
  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    return handler.apply(call);
  }
}
