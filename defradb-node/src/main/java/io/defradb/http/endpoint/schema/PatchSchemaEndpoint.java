package io.defradb.http.endpoint.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.lens.LensConfig;
import io.defradb.lens.Lenses;
import io.defradb.v019.json.LensShapes;

/**
 * The HTTP endpoint {@code PATCH /api/v0/schema}, which creates new schema versions by applying a
 * JSON Patch, and activates them if requested.
 */
record PatchSchemaEndpoint(CollectionEditor editor, Lenses lenses) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.patchSchemaRequest")
          .text("Patch")
          .flag("SetAsDefaultVersion")
          .separate("Migration", LensShapes.LENS);

  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.PATCH,
            "/schema",
            "patch_schema",
            SchemaEndpoints.TAG,
            "Update a schema definition")
        .jsonBody(SHAPE);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    String patch = body.text("Patch");
    boolean isMadeActive = body.flag("SetAsDefaultVersion");
    JsonNode migration = body.get("Migration");
    LensConfig lens =
        migration.isMissingNode() || migration.isNull()
            ? null
            : LensConfig.parse(migration.toString());
    return call.transact(
        false,
        transaction -> {
          boolean isChanged =
              editor.patchSchemas(
                  transaction, patch, lens == null ? null : lens.toJson(), isMadeActive);
          if (isChanged && lens != null) {
            lenses.open(lens, () -> null);
          }
          return Response.empty();
        });
  }
}
