package io.defradb.http.endpoint.collection;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.ddl.CollectionEditor;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonType.Simple;
import io.defradb.v019.json.JsonBody;

/**
 * The HTTP endpoint {@code PATCH /api/v0/collections}, which applies a JSON Patch to collection
 * definitions. The body is a JSON string that holds the patch.
 */
record PatchCollectionsEndpoint(CollectionEditor editor) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.SCHEMA_CHANGE,
            Method.PATCH,
            "/collections",
            "patch_collection",
            CollectionEndpoints.TAG,
            "Update collection definitions")
        .jsonBody(CollectionEndpoints.TEXT_SCHEMA);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonNode body = call.bodyJson();
    JsonBody.DECODER.check(body, Simple.TEXT, null);
    String patch = body.asText("");
    return call.transact(
        false,
        transaction -> {
          editor.patchCollections(transaction, patch);
          return Response.empty();
        });
  }
}
