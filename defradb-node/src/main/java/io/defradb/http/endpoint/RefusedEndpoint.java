package io.defradb.http.endpoint;

import io.defradb.error.DefraException;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * A placeholder HTTP endpoint for a disabled feature, such as peer-to-peer networking, which fails
 * every request with a fixed error.
 */
public record RefusedEndpoint(Operation operation, DefraException refusal) implements Endpoint {
  @Override
  public Response handle(HttpCall call) {
    throw new DefraException(refusal.code(), refusal.text());
  }
}
