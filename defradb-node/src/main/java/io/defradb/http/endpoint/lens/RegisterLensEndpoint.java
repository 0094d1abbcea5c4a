package io.defradb.http.endpoint.lens;

import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.lens.LensConfig;
import io.defradb.lens.Lenses;
import io.defradb.v019.json.LensShapes;

/**
 * The HTTP endpoint {@code POST /api/v0/lens/registry}, which registers a temporary WebAssembly
 * schema migration (lens) for a collection version. It applies until lenses are reloaded, and does
 * not appear in the collection definition.
 */
record RegisterLensEndpoint(Lenses lenses) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.setMigrationRequest")
          .text("CollectionID")
          .object("Config", LensShapes.LENS);

  @Override
  public Operation operation() {
    return LensEndpoints.operation(
            "/lens/registry", "lens_registry_set_migration", "Set a migration in the registry")
        .jsonBody(SHAPE);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    String versionId = body.text("CollectionID");
    LensConfig lens = LensConfig.parse(body.get("Config").toString());
    lenses.open(lens, () -> null);
    return call.transact(
        false,
        transaction -> {
          transaction.afterCommit(() -> lenses.register(versionId, lens));
          return Response.empty();
        });
  }
}
