package io.defradb.http.endpoint.lens;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.ddl.CollectionEditor;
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
 * The HTTP endpoint {@code POST /api/v0/lens}, which stores the WebAssembly migration (lens) that
 * converts documents between two schema versions of a collection. The versions may still be unknown
 * to the node.
 */
record SetMigrationEndpoint(CollectionEditor editor, Lenses lenses) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("client.LensConfig")
          .text("SourceSchemaVersionID")
          .text("DestinationSchemaVersionID")
          .objects("Lenses", LensShapes.MODULE)
          .object("Lens", LensShapes.LENS);

  @Override
  public Operation operation() {
    return LensEndpoints.operation(
            "/lens", "lens_set_migration", "Set the migration between two versions")
        .jsonBody(SHAPE);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    String source = body.text("SourceSchemaVersionID");
    String destination = body.text("DestinationSchemaVersionID");
    JsonNode modules = body.get("Lenses"); // may also be inside a member "Lens"
    LensConfig lens =
        LensConfig.parse((modules.isMissingNode() ? body.get("Lens") : body.object()).toString());
    lenses.open(lens, () -> null);
    return call.transact(
        false,
        transaction -> {
          editor.setMigration(transaction, source, destination, lens.toJson());
          return Response.empty();
        });
  }
}
