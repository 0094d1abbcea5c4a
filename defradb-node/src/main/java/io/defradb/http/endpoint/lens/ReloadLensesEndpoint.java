package io.defradb.http.endpoint.lens;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.lens.Lenses;

/**
 * The HTTP endpoint {@code POST /api/v0/lens/registry/reload}, which discards the compiled
 * WebAssembly modules of schema migrations (lenses) and all temporarily registered lenses. Lenses
 * in collection definitions stay.
 */
record ReloadLensesEndpoint(Lenses lenses) implements Endpoint {
  @Override
  public Operation operation() {
    return LensEndpoints.operation(
        "/lens/registry/reload", "lens_registry_reload", "Reload all migrations");
  }

  @Override
  public Response handle(HttpCall call) {
    call.requireNoTransaction();
    lenses.reload();
    return Response.empty();
  }
}
